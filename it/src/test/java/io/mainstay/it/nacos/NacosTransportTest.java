package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/// The ports and the life of a gRPC connection.
class NacosTransportTest {
    private static final String LISTEN =
            "{'configListenContexts':[{'dataId':'a','group':'G','tenant':'public','md5':''}]}";

    @TempDir Path home;

    @Test
    void earlyRequestWaitsPushIsRetriedAndStopResets() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home, "nacos.port=0");
                var client = new NacosWireClient(node.nacosAddress(), "")) {
            // Without a server check, it comes from a client that has lost its socket.
            assertThat(client.call("HealthCheckRequest", "{}").path("errorCode").asInt())
                    .isEqualTo(301);
            client.call("ServerCheckRequest", "{}");
            Callable<JsonNode> early = client.start("ConfigBatchListenRequest", LISTEN);
            client.call("ServerCheckRequest", "{}");
            client.setUp();
            assertThat(early.call().path("resultCode").asInt()).isEqualTo(200);
            assertThat(client.call("LockOperationRequest", "{}").path("errorCode").asInt())
                    .isEqualTo(302);
            JsonNode malformed = client.call("ConfigPublishRequest", "{'content':swordfish");
            assertThat(malformed.toString())
                    .contains("ConfigPublishResponse", "400")
                    .doesNotContain("swordfish");

            client.call("ConfigPublishRequest", "{'dataId':'a','group':'G','content':'one'}");
            assertThat(client.awaitPush("ConfigChangeNotifyRequest").path("tenant").asString())
                    .isEqualTo("public");
            client.ack(client.awaitPush("ConfigChangeNotifyRequest"));

            node.close();
            client.awaitPush("ConnectResetRequest");
            client.awaitPush("closed");
        }
    }

    @Test
    @LongTest
    void silentClientIsProbedAndClosed() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                var client = new NacosWireClient(node.nacosAddress(), "").setUp()) {
            client.awaitPush("ClientDetectionRequest");
            client.awaitPush("closed");
        }
    }

    @Test
    void upgradedDirectoryOpensThePortsOnlyOnRequest() throws Exception {
        EmbeddedNode.start(home).close();
        Files.delete(home.resolve("data/defaults-0.3"));
        Map<String, String> settings =
                new HashMap<>(Map.of("data.dir", home.resolve("data").toString()));
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> settings.put(port.id() + ".port", "0"));
        try (ServerNode node = ServerNode.start(ConfigLoader.load(null, settings, Map.of()))) {
            assertThat(node.addresses()).containsKeys("nacos", "nacos-grpc");
        }
        settings.remove("nacos.port");
        try (ServerNode node = ServerNode.start(ConfigLoader.load(null, settings, Map.of()))) {
            assertThat(node.addresses()).doesNotContainKeys("nacos", "nacos-grpc");
        }
        settings.put("eureka.port", "8848");
        assertThat(ConfigLoader.load(null, settings, Map.of()).values().intValue("eureka.port"))
                .isEqualTo(8848);
    }

    @Test
    void takenGrpcPortNamesTheKeyThatMovesIt() throws Exception {
        int port = ReservedPorts.reservePair(1000);
        try (var taken = new ServerSocket(port + 1000, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> EmbeddedNode.start(home, "nacos.port=" + port))
                    .hasStackTraceContaining(":" + taken.getLocalPort())
                    .hasStackTraceContaining("nacos.port");
        }
    }

    @Test
    void oneGrpcPortServesTlsAndPlaintextDuringAMigration() throws Exception {
        TestCertificate tls = TestCertificate.create(home.resolve("tls"), "EC");
        try (EmbeddedNode node =
                        EmbeddedNode.start(
                                home,
                                "tls.certificate=" + tls.certificate(),
                                "tls.key=" + tls.key(),
                                "tls.allow-plaintext=true");
                var plaintext = new NacosWireClient(node.nacosAddress(), "").setUp();
                var secure =
                        StockNacosClient.config(
                                NacosClientVersion.V3,
                                node.nacosAddress(),
                                "nacos.remote.client.rpc.tls.enable=true",
                                "nacos.remote.client.rpc.tls.trustCollectionChainPath=file:"
                                        + tls.certificate())) {
            assertThat(secure.publish("a", "G", "one")).isTrue();
            assertThat(
                            plaintext
                                    .call("ConfigQueryRequest", "{'dataId':'a','group':'G'}")
                                    .path("content")
                                    .asString())
                    .isEqualTo("one");
        }
    }
}
