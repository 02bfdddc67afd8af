package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Changes and awaits the shards of the default namespace.
public final class RedisShards {
    public static final Duration DEADLINE = Duration.ofMinutes(3);

    private RedisShards() {}

    public static String cli(TestNode node, String arguments) {
        CliRunner.Result result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                        .run(("redis " + arguments).split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    public static Object layout(TestNode node) throws IOException, InterruptedException {
        return CliJson.parse(TestHttp.get(node.httpUrl() + "/api/v1/redis/shards").body());
    }

    /// Waits until the nodes see this many shards, all outside the home group.
    public static void await(List<? extends TestNode> nodes, int count) {
        for (TestNode node : nodes) {
            Conditions.await(
                    count + " settled shards",
                    DEADLINE,
                    () -> {
                        Object layout = layout(node);
                        return Boolean.TRUE.equals(CliJson.member(layout, "settled"))
                                && CliJson.list(layout, "shards").stream()
                                                .filter(
                                                        shard ->
                                                                !"keyspace"
                                                                        .equals(
                                                                                CliJson.member(
                                                                                        shard,
                                                                                        "group")))
                                                .count()
                                        == count;
                    });
        }
    }

    /// Starts three nodes with the keys, and a fourth that must relay its clients.
    static TestCluster<EmbeddedNode> withGateway(Path home) throws Exception {
        TestCluster<EmbeddedNode> cluster = TestCluster.embedded(home, 3);
        try (var client = new RawRedisSocket(cluster.join("node.roles=gateway").redisPort())) {
            Conditions.await(
                    "the keyspace",
                    DEADLINE,
                    () -> client.call("SET a b", "DEL a").equals("+OK | :1"));
            await(cluster.nodes(), 1);
            cluster.awaitBalanced();
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }
}
