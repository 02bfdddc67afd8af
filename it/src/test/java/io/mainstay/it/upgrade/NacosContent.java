package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NamingApi;

import tools.jackson.databind.json.JsonMapper;

/// A document with its history and a gray version, a persistent instance, and the key that signs
/// login tokens.
final class NacosContent implements ReleasedData.Content {

    private static String login(NamingApi api) throws Exception {
        String response =
                api.ok(
                        "POST /v1/auth/login username=%s password=%s"
                                .formatted(NodeClients.USER, NodeClients.PASSWORD));
        return " accessToken="
                + JsonMapper.shared().readTree(response).get("accessToken").asString();
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        String document = "documents/SHOP/" + part + ".yaml";
        clients.api("PUT", document, "{'content':'size: 1','description':'limits'}");
        clients.facts()
                .put("revision-" + part, clients.get(document).findValue("revision").asString());
        clients.api("PUT", document, "{'content':'size: 2 # 上限'}");
        clients.api(
                "PUT", document, "{'content':'size: 3','gray':'canary','labels':{'zone':'z1'}}");

        NamingApi api = new NamingApi(clients.node().nacosAddress());
        String service = login(api) + " groupName=SHOP serviceName=db-" + part;
        api.ok("POST /v1/ns/service protectThreshold=0.5 metadata=owner=dba" + service);
        // Without a health checker, the node never connects to the instance.
        api.ok(
                "PUT /v1/ns/cluster clusterName=east checkPort=1 useInstancePort4Check=true healthChecker={'type':'NONE'}"
                        + service);
        api.ok(
                "POST /v1/ns/instance ephemeral=false ip=127.0.0.1 port=1 weight=2.5 clusterName=east metadata=role=primary"
                        + service);
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        NamingApi api = new NamingApi(clients.node().nacosAddress());
        String token = login(api);
        assertThat(api.ok("GET /v1/cs/configs group=SHOP dataId=" + part + ".yaml" + token))
                .isEqualTo("size: 2 # 上限");
        assertThat(
                        api.ok(
                                "GET /v1/cs/configs tenant=default group=SHOP dataId="
                                        + part
                                        + ".yaml"
                                        + token))
                .as("the alias of the namespace public")
                .isEqualTo("size: 2 # 上限");
        String document = "documents/SHOP/" + part + ".yaml";
        assertThat(clients.get(document).toString()).contains("limits", "canary", "z1", "size: 3");
        assertThat(
                        clients.get(
                                        document
                                                + "/versions/"
                                                + clients.facts().get("revision-" + part))
                                .toString())
                .contains("size: 1");

        String service = token + " groupName=SHOP serviceName=db-" + part;
        assertThat(api.ok("GET /v1/ns/service" + service))
                .contains("\"protectThreshold\":0.5", "dba", "NONE");
        assertThat(api.ok("GET /v1/ns/instance/list" + service))
                .contains(
                        "\"ephemeral\":false",
                        "\"weight\":2.5",
                        "\"clusterName\":\"east\"",
                        "\"role\":\"primary\"");
    }
}
