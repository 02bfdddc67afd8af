package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.namespace.TeamClientSettings;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.server.modules.ServerModules;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Checks what other modules know about listeners against the descriptions of the heads.
class ProtocolListsTest {

    private static final List<HeadPort> PORTS =
            ServerModules.MAINSTAY.heads().stream().flatMap(head -> head.ports().stream()).toList();

    @Test
    void teamCommandsDescribeEveryListenerOfApplications() {
        TeamClientSettings settings = new TeamClientSettings("shop", "shop-app");
        URI url = URI.create("tcp://node:1");
        assertThat(PORTS.stream().map(HeadPort::id))
                .filteredOn(id -> settings.forListener(id, url) == null)
                .as("listeners that TeamClientSettings omits")
                .containsExactlyInAnyOrder(
                        // For operators.
                        "http",
                        "rabbitmq",
                        "rabbitmq-metrics",
                        // Their clients do not send the user's password or token.
                        "gateway",
                        "gateway-tls",
                        "dns",
                        "apollo",
                        "rocketmq",
                        "rocketmq-broker",
                        "rocketmq-vip",
                        "rocketmq-grpc",
                        // Further ports of a protocol that is described.
                        "redis-sentinel",
                        "stomp-ws",
                        "mqtt-ws");
    }

    @Test
    void nodesOfTestsAndBenchmarksUseNoDefaultPort() throws IOException {
        List<String> listeners =
                PORTS.stream()
                        .filter(
                                port ->
                                        port.enabledByDefault()
                                                && port.encryption() != HeadPort.Encryption.ALWAYS)
                        .map(HeadPort::id)
                        // It opens only with the first route.
                        .filter(id -> !id.equals("gateway"))
                        // It opens only beside the default broker port.
                        .filter(id -> !id.equals("rocketmq-vip"))
                        .toList();
        for (String file :
                List.of(
                        "../testkit/src/main/java/io/mainstay/testkit/TestNode.java",
                        "../bench/src/main/java/io/mainstay/bench/process/BenchPorts.java")) {
            String source = Files.readString(Path.of(file));
            assertThat(listeners)
                    .as(file)
                    .allMatch(
                            id ->
                                    source.contains('"' + id + '"')
                                            || source.contains('"' + id + ".port="));
        }
    }

    @Test
    void portConflictNamesTheLikelyOwnerOfADefaultPort() {
        assertThat(conflictAt(9092)).hasMessageContaining("a Kafka broker");
        assertThat(conflictAt(9848)).hasMessageContaining("a Nacos server");
        assertThat(conflictAt(1)).hasMessageContaining("another process");
    }

    private static PortUnavailableException conflictAt(int port) {
        return PortUnavailableException.of("http", "node", port, new BindException())
                .withLikelyOwner(ServerModules.MAINSTAY.heads());
    }
}
