package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// Tests the addresses that nodes listen on and hand out.
@LongTest
class AddressesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    private static List<String> brokerHosts(String bootstrap) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            return admin.describeCluster().nodes().get().stream()
                    .map(broker -> broker.host())
                    .toList();
        }
    }

    @Test
    void oneSettingNamesTheNodeForAllProtocolsAndItStopsOnlyWhenItMay() throws Exception {
        List<Integer> apolloPorts = Stream.generate(ReservedPorts::reserve).limit(3).toList();
        try (var cluster =
                TestCluster.processes(
                        directory, 0, "advertised-host=localhost", "apollo.enabled=true")) {
            for (int port : apolloPorts) {
                cluster.join("apollo.port=" + port);
            }
            cluster.awaitBalanced();
            NodeProcess node = cluster.node(1);
            assertThat(brokerHosts("127.0.0.1:" + node.kafkaPort()))
                    .containsExactly("localhost", "localhost", "localhost");
            try (Jedis redis = new Jedis("127.0.0.1", node.redisPort(), 60_000)) {
                assertThat(redis.clusterNodes().lines())
                        .hasSize(3)
                        .allMatch(line -> line.contains(" localhost:"));
            }
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/cluster").body())
                    .contains(
                            "localhost:" + cluster.node(2).grpcPort(),
                            "localhost:" + cluster.node(2).port("rocketmq-broker"));

            assertThat(
                            TestHttp.get(
                                            "http://127.0.0.1:"
                                                    + apolloPorts.get(0)
                                                    + "/services/config")
                                    .body())
                    .contains(
                            "http://localhost:" + apolloPorts.get(1) + "/",
                            "http://localhost:" + apolloPorts.get(2) + "/");

            cluster.stop(3);
            assertThat(TestHttp.get(node.httpUrl() + "/may-stop").status()).isEqualTo(503);
            try (var threads = Executors.newCachedThreadPool()) {
                var hook =
                        threads.submit(
                                () ->
                                        TestHttp.get(node.httpUrl() + "/may-stop?delay=1&wait=120")
                                                .status());
                var restart = threads.submit(() -> cluster.node(3).restart());
                try (Admin admin =
                        Admin.create(
                                Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()))) {
                    Conditions.await(
                            "two brokers or the restart",
                            TIMEOUT,
                            () ->
                                    admin.describeCluster().nodes().get().size() == 2
                                            || restart.isDone());
                    Conditions.await(
                            "the third broker",
                            TIMEOUT,
                            () -> admin.describeCluster().nodes().get().size() == 3);
                }
                new Socket("127.0.0.1", cluster.node(3).kafkaPort()).close();
                restart.get();
                assertThat(hook.get()).isEqualTo(200);
            }
        }
    }

    @Test
    void clusterServesOnIpv6() throws Exception {
        String first = "[::1]:" + ReservedPorts.reserve();
        try (EmbeddedNode one =
                EmbeddedNode.start(
                        directory.resolve("one"), "bind=::1", "cluster.address=" + first)) {
            String invitation =
                    TestHttp.call(
                                    "POST",
                                    one.addresses().get("http") + "/api/v1/cluster/invitations",
                                    "{\"address\":\"" + first + "\"}")
                            .body();
            try (EmbeddedNode two =
                    EmbeddedNode.start(
                            directory.resolve("two"),
                            "bind=::1",
                            "node.id=two",
                            "cluster.address=[::1]:" + ReservedPorts.reserve(),
                            "cluster.join=" + first,
                            "cluster.token="
                                    + CliJson.member(CliJson.parse(invitation), "token"))) {
                for (String url : two.addresses().values()) {
                    assertThat(url).contains("[::1]:");
                    new Socket("::1", Integer.parseInt(url.replaceAll(".*]:(\\d+).*", "$1")))
                            .close();
                }
                Conditions.await(
                        "both brokers",
                        TIMEOUT,
                        () -> brokerHosts("[::1]:" + two.kafkaPort()).size() == 2);
                try (Jedis writer = new Jedis("::1", one.redisPort(), 60_000);
                        Jedis reader = new Jedis("::1", two.redisPort(), 60_000)) {
                    writer.set("key", "value");
                    assertThat(reader.get("key")).isEqualTo("value");
                }
                assertThat(TestHttp.get(two.addresses().get("eureka") + "/eureka/apps").status())
                        .isEqualTo(200);
                assertThat(
                                new InProcessCli(Map.of())
                                        .run(
                                                "cluster",
                                                "status",
                                                "--server",
                                                two.addresses().get("http"))
                                        .out())
                        .contains("two");
            }
        }
    }
}
