package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.it.nacos.NacosWireClient;
import io.mainstay.it.nacos.NamingApi;
import io.mainstay.it.nacos.NamingWatcher;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Logins on the Nacos ports, and the end of the access that they gave.
@LongTest
class NacosLoginTest {
    private static final String QUERY = "{'dataId':'secret','group':'G'}";
    private static final String DOCUMENT = "/v1/cs/configs?dataId=secret&group=G";
    private static final String PASSWORD = URLEncoder.encode(SecuredNode.PASSWORD, UTF_8);

    private static Path directory;
    private static SecuredNode node;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        directory = home;
        node = new SecuredNode(home, Map.of());
        publish("default");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static NacosScriptClient script() {
        return new NacosScriptClient(node.nacosAddress());
    }

    private static void publish(String content) {
        script().ok(
                        "POST "
                                + DOCUMENT
                                + " username=root&password="
                                + PASSWORD
                                + "&content="
                                + content);
    }

    private static int statusWith(String token) {
        return script().send("GET " + DOCUMENT + "&accessToken=" + token).status();
    }

    @ParameterizedTest
    @EnumSource
    void stockClientWorksInItsHome(NacosClientVersion version) throws Exception {
        String team = "team-" + version;
        node.createTeamUser(team, "OPERATOR", team);
        try (var client =
                StockNacosClient.config(
                        version,
                        node.nacosAddress(),
                        "username=" + team,
                        "password=" + SecuredNode.PASSWORD)) {
            assertThat(client.get("secret", "G")).isNull();
            List<String> received = client.listen("secret", "G");
            String content = "own".repeat(10_000);
            assertThat(client.publish("secret", "G", content)).isTrue();
            Conditions.await("the change", SecuredNode.DEADLINE, () -> received.contains(content));
            assertThat(node.api(SecuredNode.ROOT, "GET /traffic/connections", "", 200))
                    .contains(team);
        }
        try (var anonymous = StockNacosClient.config(version, node.nacosAddress())) {
            assertThatThrownBy(() -> anonymous.get("secret", "G")).hasMessageContaining("403");
        }
    }

    @Test
    void persistentInstanceOfAUserIsProbedAtAnotherAddress() throws Exception {
        NamingApi api = new NamingApi(node.nacosAddress());
        String login = " accessToken=" + node.nacosToken(SecuredNode.ROOT);
        for (String host : List.of("127.0.0.2", "localhost")) {
            int port = ReservedPorts.reserve();
            String instance =
                    " /v1/ns/instance serviceName=probed ephemeral=false ip="
                            + host
                            + " port="
                            + port
                            + login;
            api.ok("POST" + instance);
            Conditions.await(
                    "a failed probe",
                    SecuredNode.DEADLINE,
                    () -> api.ok("GET" + instance).contains("\"healthy\":false"));
            try (var _ = new ServerSocket(port, 50, InetAddress.getByName(host))) {
                Conditions.await(
                        "a successful probe",
                        SecuredNode.DEADLINE,
                        () -> api.ok("GET" + instance).contains("\"healthy\":true"));
            }
            api.ok("DELETE" + instance);
        }
    }

    @Test
    void namingClientIsConfinedToItsHome() throws Exception {
        node.createTeamUser("web", "SERVICE", "web");
        NamingApi api = new NamingApi(node.nacosAddress());
        String asRoot = " accessToken=" + node.nacosToken(SecuredNode.ROOT);
        String instance =
                " /v1/ns/instance namespaceId=default serviceName=web ephemeral=false port=1 ip="
                        + NamingApi.IP;
        api.ok("POST" + instance + asRoot);
        try (var client =
                StockNacosClient.naming(
                        NacosClientVersion.V3,
                        node.nacosAddress(),
                        "username=web",
                        "password=" + SecuredNode.PASSWORD)) {
            client.call("registerInstance", "web", NamingApi.IP, 2);
            new NamingWatcher(client, "web").awaitPorts(2);
            assertThat(api.ports("web namespaceId=web" + asRoot)).containsExactly(2);
        }
        String asTeam = " accessToken=" + node.nacosToken("web");
        for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
            assertThat(api.call(method + instance + asTeam).status()).as(method).isEqualTo(403);
        }
        assertThat(api.ports("web namespaceId=default" + asRoot)).containsExactly(1);
    }

    @Test
    void tokenSurvivesARestartButNoChangeToItOrToThePassword() throws Exception {
        node.createUser("shop", "SERVICE");
        assertThat(script().send("POST /v1/auth/login username=shop&password=wrong").status())
                .isEqualTo(403);
        String token = node.nacosToken("shop");
        node.close();
        node = new SecuredNode(directory, Map.of());
        assertThat(statusWith(token)).isEqualTo(200);
        assertThat(statusWith(node.newToken("shop"))).isEqualTo(200);
        String ofRoot =
                node.nacosToken(SecuredNode.ROOT).split("\\.")[0]
                        + token.substring(token.indexOf('.'));
        for (String invalid : List.of("", "anonymous", token.replaceFirst("\\.", ".9"), ofRoot)) {
            assertThat(statusWith(invalid)).as(invalid).isEqualTo(403);
        }
        try (var client = new NacosWireClient(node.nacosAddress(), token).setUp()) {
            assertThat(client.call("ConfigQueryRequest", QUERY).path("errorCode").asInt()).isZero();
            node.asRoot(
                    "http",
                    "PUT",
                    "/api/v1/users/shop",
                    "{'role':'SERVICE','password':'another long password'}");
            assertThat(client.call("ConfigQueryRequest", QUERY).path("errorCode").asInt())
                    .isEqualTo(403);
            assertThat(statusWith(token)).isEqualTo(403);
        }
    }

    @Test
    void removedUserGetsNoFurtherPush() throws Exception {
        node.createUser("former", "SERVICE");
        try (var client =
                new NacosWireClient(node.nacosAddress(), node.nacosToken("former")).setUp()) {
            assertThat(
                            client.call(
                                            "ConfigBatchListenRequest",
                                            "{'configListenContexts':[" + QUERY + "]}")
                                    .path("changedConfigs"))
                    .hasSize(1);
            node.deleteUser("former");
            publish("changed");
            client.awaitPush("closed");
        }
    }

    @Test
    void deletedNamespaceLeavesNoHistory() throws Exception {
        String root = SecuredNode.ROOT;
        String document = " /documents/G/a?namespace=old";
        String history = "GET /documents/G/a/versions?namespace=old";
        node.asRoot("http", "PUT", "/api/v1/namespaces/old", "{}");
        node.api(root, "PUT" + document, "{'content':'x'}", 200);
        node.api(root, "DELETE /namespaces/old", "", 409);
        node.api(root, "DELETE" + document, "", 200);
        node.api(root, history, "", 200);
        node.api(root, "DELETE /namespaces/old", "", 200);
        node.api(root, history, "", 404);
    }

    @Test
    void openAdminPortServesNoDocuments() throws Exception {
        node.asRoot("http", "PUT", "/api/v1/access", "{'open':['http']}");
        for (String path : List.of("documents", "documents/G/secret", "document-archive")) {
            assertThat(TestHttp.get(node.url("http", "/api/v1/" + path)).status())
                    .as(path)
                    .isEqualTo(401);
        }
        node.asRoot("http", "PUT", "/api/v1/access", "{'close':['http']}");
    }

    @Test
    void idsAndListsDoNotCrossNamespaces() throws Exception {
        node.createTeamUser("other", "OPERATOR", "other");
        String root = node.nacosToken(SecuredNode.ROOT);
        String id =
                script().ok("GET " + DOCUMENT + "&show=all&accessToken=" + root)
                        .json()
                        .path("id")
                        .asString();
        assertThat(
                        node.http(
                                        "other",
                                        "nacos",
                                        "POST",
                                        "/nacos/v1/cs/configs?clone=true",
                                        "[{'cfgId':" + id + "}]")
                                .status())
                .isEqualTo(404);
        node.http("other", "nacos", "DELETE", "/nacos/v1/cs/configs?delType=ids&ids=" + id, "");
        assertThat(statusWith(root)).isEqualTo(200);
        assertThat(
                        script().ok(
                                        "GET /v1/console/namespaces",
                                        "accessToken",
                                        node.nacosToken("other"))
                                .json()
                                .findValuesAsString("namespace"))
                .containsExactly("public");
    }
}
