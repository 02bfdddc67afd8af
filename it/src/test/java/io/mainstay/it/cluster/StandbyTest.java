package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Follows a cluster's archive with a standby, and promotes it.
@Tag("standby")
class StandbyTest {

    @TempDir Path directory;

    private static Jedis redis(TestNode node) {
        return new Jedis(node.address(), node.redisPort(), 60_000);
    }

    /// Counts up until the node stops serving, and returns the last acknowledged value.
    private static CompletableFuture<Long> countUntilStopped(TestNode node) {
        return CompletableFuture.supplyAsync(
                () -> {
                    long acknowledged = 0;
                    try (Jedis redis = redis(node)) {
                        while (true) {
                            acknowledged = redis.incr("counter");
                        }
                    } catch (JedisException stopped) {
                        return acknowledged;
                    }
                },
                task -> Thread.ofPlatform().daemon().start(task));
    }

    @Test
    void plannedSwitchLosesNothingAndStopsTheOldCluster() throws Exception {
        TestArchive archive = new TestArchive(directory);
        try (var source = TestCluster.embedded(directory, 3, archive.settings())) {
            archive.awaitRestorePoint(source.node(1));
            try (FollowerProcess standby = new FollowerProcess(archive, "standby", "")) {
                CrossGroupLoad.Progress committed;
                try (CrossGroupLoad load = new CrossGroupLoad(source.node(2))) {
                    committed = load.advance();
                }
                CompletableFuture<Long> counted = countUntilStopped(source.node(3));
                archive.awaitRestorePoint(source.node(1));

                assertThat(
                                archive.tryRun(
                                                "promote --planned --data standby/data -X tls.certificate=none.pem -X tls.key=none.pem")
                                        .err())
                        .contains("could not serve", "none.pem");
                assertThat(
                                archive.tryRun(
                                                "promote --planned --data standby/data -X http.port="
                                                        + source.node(1).port("http"))
                                        .err())
                        .contains("could not serve", "http.port");
                assertThat(archive.objects("promotion")).isEmpty();

                Object promoted = archive.run("promote --planned --data standby/data");
                assertThat(CliJson.member(promoted, "lossless")).isEqualTo(true);
                standby.awaitServing();
                long acknowledged = counted.get(2, TimeUnit.MINUTES);
                assertThat(acknowledged).isPositive();
                try (Jedis redis = redis(standby)) {
                    assertThat(Long.parseLong(redis.get("counter")))
                            .isBetween(acknowledged, acknowledged + 1);
                }
                CrossGroupLoad.assertWhole(standby, committed);
            }
        }
        assertThatThrownBy(() -> EmbeddedNode.start(directory.resolve("n1")))
                .hasMessageContaining("standby was promoted");
    }
}
