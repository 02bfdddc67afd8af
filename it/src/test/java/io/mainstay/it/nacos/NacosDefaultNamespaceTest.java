package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// The Nacos namespace id `default`, as an alias of `public` and as a namespace of its own.
class NacosDefaultNamespaceTest {
    private static final String PUBLIC = "/v1/cs/configs?dataId=a&group=G";
    private static final String DEFAULT = PUBLIC + "&tenant=default";
    private static final String CREATE =
            "POST /v1/console/namespaces customNamespaceId=default&namespaceName=Default";

    @TempDir Path home;

    @Test
    void createdNamespaceIsSeparateAndNeedsConfirmationOnceTheAliasIsUsed() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home)) {
            var http = new NacosScriptClient(node.nacosAddress());
            var naming = new NamingApi(node.nacosAddress());
            http.ok("POST " + PUBLIC + " content=public");
            assertThat(
                            http.ok(
                                            "GET /v1/console/namespaces?checkNamespaceIdExist=true&customNamespaceId=default")
                                    .text())
                    .isEqualTo("false");
            assertThat(http.ok(CREATE).text()).isEqualTo("true");
            assertThat(http.ok(CREATE).text()).isEqualTo("false");
            http.ok("POST " + DEFAULT + " content=own");
            naming.ok("POST /v1/ns/instance serviceName=s ip=127.0.0.2 port=1 namespaceId=default");
            assertThat(naming.ports("s")).isEmpty();
            assertThat(http.ok("GET " + DEFAULT + "&show=all").json().path("tenant").asString())
                    .isEqualTo("default");
            assertThat(http.ok("GET /v1/console/namespaces").json().findValuesAsString("namespace"))
                    .containsExactly("public", "default");

            http.ok("DELETE " + DEFAULT);
            assertThat(http.send("DELETE /v1/console/namespaces?namespaceId=default").status())
                    .isEqualTo(400);
            http.ok("DELETE /v1/console/namespaces?namespaceId=default&confirm=true");
            assertThat(http.ok("GET " + DEFAULT).text()).isEqualTo("public");
            assertThat(http.send(CREATE).status()).isEqualTo(400);
            http.ok(CREATE + "&confirm=true");
            assertThat(http.send("GET " + DEFAULT).status()).isEqualTo(404);
        }
    }

    @Test
    @LongTest
    void importMovesRunningClientsOfTheAliasOnlyIfConfirmed() throws Exception {
        try (EmbeddedNode source = EmbeddedNode.start(home.resolve("source"));
                EmbeddedNode node = EmbeddedNode.start(home.resolve("node"));
                var client =
                        StockNacosClient.naming(
                                NacosClientVersion.V3, node.nacosAddress(), "namespace=default")) {
            var nacos = new NacosScriptClient(source.nacosAddress());
            nacos.ok(CREATE);
            nacos.ok("POST " + PUBLIC + " content=public");
            nacos.ok("POST " + DEFAULT + " content=own");
            var naming = new NamingApi(node.nacosAddress());
            // Makes the id an alias, as in an upgraded cluster.
            new NacosScriptClient(node.nacosAddress())
                    .ok("DELETE /v1/console/namespaces?namespaceId=default&confirm=true");
            client.call("registerInstance", "s", "127.0.0.2", 1);
            assertThat(naming.ports("s")).containsExactly(1);
            NamingApi.await("the problem", () -> isReported(node));

            var cli = new DocumentCliRunner(node.httpUrl());
            cli.run(6, "import-nacos " + source.nacosAddress());
            cli.run("import-nacos " + source.nacosAddress() + " --separate-default");
            cli.run("import-nacos " + source.nacosAddress());
            var http = new NacosScriptClient(node.nacosAddress());
            assertThat(http.ok("GET " + PUBLIC).text()).isEqualTo("public");
            assertThat(http.ok("GET " + DEFAULT).text()).isEqualTo("own");
            NamingApi.await(
                    "the move",
                    () ->
                            naming.ports("s").isEmpty()
                                    && naming.ports("s namespaceId=default").size() == 1
                                    && !isReported(node));
        }
    }

    private static boolean isReported(EmbeddedNode node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/api/v1/overview")
                .body()
                .contains("nacos-namespace-alias");
    }
}
