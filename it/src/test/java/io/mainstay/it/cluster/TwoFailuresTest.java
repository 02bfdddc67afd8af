package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Stops two of five nodes that both host the Redis keys.
@LongTest
@Tag("system-outages")
class TwoFailuresTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration INTERVAL = Duration.ofMillis(300);

    @TempDir Path directory;

    @Test
    void statusNamesTheFeaturesThatThreeReplicasLose() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 5)) {
            List<Integer> keys = awaitKeysGroup(cluster);
            assertThat(status(cluster.node(1))).contains("Any one node may be lost.");
            Object settled =
                    cluster.awaitStatus(
                            "registry shards", each -> !groups(each, "registry").isEmpty());
            List<Integer> stopped = keys.subList(0, 2);
            stopped.forEach(cluster::stop);

            TestNode survivor = cluster.running().getFirst();
            Conditions.await("the outage", TIMEOUT, () -> status(survivor).contains("Redis"));
            String problems = status(survivor).split("FEATURE", 2)[0];
            assertThat(problems).contains("No quorum", "Redis");
            boolean hasLostAShard =
                    groups(settled, "registry").stream()
                            .anyMatch(
                                    group ->
                                            CliJson.list(group, "voters").stream()
                                                    .map(node -> ((Number) node).intValue())
                                                    .toList()
                                                    .containsAll(stopped));
            assertThat(problems.contains("service registry")).as(problems).isEqualTo(hasLostAShard);
        }
    }

    @Test
    void oneSettingLetsExistingDataSurviveTwoFailures() throws Exception {
        try (var cluster = TestCluster.processes(directory, 4)) {
            List<NodeProcess> nodes = cluster.nodes();
            List<Integer> formerKeys = awaitKeysGroup(cluster);
            try (var kafka = new KafkaWorkload(nodes, 1);
                    var sagas = new SagaWorkload(nodes);
                    var nacos = new NacosWorkload(nodes, List.of(NacosClientVersion.V3));
                    var zooKeeper = new ZooKeeperWorkload(nodes);
                    var redis = new RedisWorkload(nodes, 1)) {
                List<CheckedLoad> loads = List.of(kafka, sagas, nacos, zooKeeper, redis);
                for (CheckedLoad load : loads) {
                    load.start(INTERVAL);
                }
                awaitProgress(loads);

                NodeProcess fifth = cluster.join("cluster.min-replication-factor=5");
                Conditions.await(
                        "five replicas",
                        TIMEOUT.multipliedBy(2),
                        () -> status(fifth).contains("Any 2 nodes may be lost."));
                assertThat(groups(cluster.awaitBalanced(), ""))
                        .allMatch(group -> CliJson.list(group, "voters").size() == 5);
                formerKeys.subList(0, 2).forEach(cluster::stop);

                awaitProgress(loads);
                for (int i = 0; i < 20; i++) {
                    register(fifth, "service-" + i);
                }
                assertThat(
                                TestHttp.call(
                                                "PUT",
                                                fifth.httpUrl() + "/api/v1/messaging/queues/first",
                                                "{}")
                                        .status())
                        .as("the first declaration since the setting has changed")
                        .isEqualTo(200);
                assertThat(status(fifth))
                        .contains("No node may be lost at this moment")
                        .doesNotContain("no quorum");
                formerKeys.subList(0, 2).forEach(id -> cluster.node(id).restart());
                for (CheckedLoad load : loads) {
                    load.stop();
                    load.verify();
                }
            }
        }
    }

    private static void register(NodeProcess node, String service) throws Exception {
        String url = "http://%s/nacos/v1/ns/instance?serviceName=%s&ip=127.1.2.3&port=80";
        assertThat(TestHttp.call("POST", url.formatted(node.nacosAddress(), service), "").body())
                .isEqualTo("ok");
    }

    /// Writes a key, and returns the nodes of the group to which it moves.
    private static List<Integer> awaitKeysGroup(TestCluster<?> cluster) throws Exception {
        TestNode first = cluster.node(1);
        try (Jedis redis = new Jedis(first.address(), first.redisPort(), 60_000)) {
            redis.set("key", "value");
        }
        String url = first.httpUrl() + "/api/v1/redis/shards";
        return Conditions.awaitValue(
                "the keys on three nodes",
                TIMEOUT,
                () -> {
                    cluster.awaitBalanced();
                    Object layout = CliJson.parse(TestHttp.get(url).body());
                    Object shard = CliJson.list(layout, "shards").getFirst();
                    boolean hasMoved =
                            Boolean.TRUE.equals(CliJson.member(layout, "settled"))
                                    && !groups(cluster.status(), "keys ").isEmpty()
                                    && CliJson.list(shard, "voters").size() == 3;
                    return hasMoved
                            ? CliJson.list(shard, "voters").stream()
                                    .map(node -> ((Number) node).intValue())
                                    .toList()
                            : null;
                });
    }

    private static List<?> groups(Object status, String prefix) {
        return CliJson.list(status, "groups").stream()
                .filter(group -> String.valueOf(CliJson.member(group, "name")).startsWith(prefix))
                .toList();
    }

    private static String status(TestNode node) {
        return new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                .run("status", "--check")
                .out();
    }

    private static void awaitProgress(List<CheckedLoad> loads) {
        for (CheckedLoad load : loads) {
            load.progress()
                    .forEach(
                            (operation, before) ->
                                    Conditions.await(
                                            load.getClass().getSimpleName() + " " + operation,
                                            TIMEOUT,
                                            () -> load.progress().get(operation) >= before + 3));
        }
    }
}
