package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// An etcd key with its history and a lease; a Consul service, and a key that a session has locked.
final class KvContent implements ReleasedData.Content {

    private static JsonNode etcd(NodeClients clients, String path, String body) throws Exception {
        String url = "http://127.0.0.1:" + clients.node().port("etcd") + "/v3/" + path;
        return clients.call("POST", url, body);
    }

    private static JsonNode consul(NodeClients clients, String method, String path, String body)
            throws Exception {
        String url = "http://127.0.0.1:" + clients.node().port("consul") + "/v1/" + path;
        return clients.call(method, url, body);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        String lease = etcd(clients, "lease/grant", "{'TTL':3000000000}").get("ID").asString();
        String put = "{'key':'" + base64("/etcd/" + part) + "','value':'%s','lease':'%s'}";
        JsonNode first = etcd(clients, "kv/put", put.formatted(base64("one"), "0"));
        etcd(clients, "kv/put", put.formatted(base64("二"), lease));
        clients.facts().put("lease-" + part, lease);
        clients.facts().put("etcd-revision-" + part, first.at("/header/revision").asString());

        String session =
                consul(clients, "PUT", "session/create", "{'NodeChecks':[]}").get("ID").asString();
        consul(clients, "PUT", "kv/consul/" + part + "?flags=42&acquire=" + session, "leader");
        clients.facts().put("session-" + part, session);
        consul(
                clients,
                "PUT",
                "agent/service/register",
                "{'Name':'web-" + part + "','Address':'127.0.0.7','Port':80,'Tags':['blue']}");
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        String range = "{'key':'" + base64("/etcd/" + part) + "','revision':'%s'}";
        JsonNode latest = etcd(clients, "kv/range", range.formatted("0")).at("/kvs/0");
        assertThat(latest.get("value").asString()).isEqualTo(base64("二"));
        assertThat(latest.get("version").asString()).isEqualTo("2");
        assertThat(latest.get("lease").asString()).isEqualTo(clients.facts().get("lease-" + part));
        // A restore compacts the history.
        if (!clients.facts().containsKey(NodeClients.RESTORED)) {
            String first = range.formatted(clients.facts().get("etcd-revision-" + part));
            assertThat(etcd(clients, "kv/range", first).at("/kvs/0/value").asString())
                    .isEqualTo(base64("one"));
        }

        JsonNode locked = consul(clients, "GET", "kv/consul/" + part, "").get(0);
        assertThat(locked.get("Value").asString()).isEqualTo(base64("leader"));
        assertThat(locked.get("Flags").asInt()).isEqualTo(42);
        assertThat(locked.get("Session").asString())
                .isEqualTo(clients.facts().get("session-" + part));
        assertThat(consul(clients, "GET", "catalog/service/web-" + part, "").toString())
                .contains("127.0.0.7", "blue");
    }
}
