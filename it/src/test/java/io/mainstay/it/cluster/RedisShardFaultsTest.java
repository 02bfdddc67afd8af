package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.redis.RedisShards;
import io.mainstay.it.upgrade.Release;
import io.mainstay.keyspace.service.CheckedSlots;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Moves Redis keys between real processes, with kills, backups and a recovery.
@LongTest
@Timeout(900)
@Tag("redis-shards")
class RedisShardFaultsTest {
    private static final int BALLAST_KEYS = 2_000;
    private static final String BALLAST = "x".repeat(4_000);

    @TempDir Path directory;

    private TestCluster<NodeProcess> startWithBallast() throws Exception {
        TestCluster<NodeProcess> cluster =
                TestCluster.processes(directory, 3, "journal.segment-bytes=16MiB");
        try {
            cluster.awaitBalanced();
            assertThat(pipeline(cluster.node(1), ballast(key -> List.of("SET", key, BALLAST))))
                    .containsOnly("OK");
            return cluster;
        } catch (AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static List<List<String>> ballast(Function<String, List<String>> command) {
        return IntStream.range(0, BALLAST_KEYS)
                .mapToObj(i -> command.apply("ballast" + i))
                .toList();
    }

    /// Runs commands on any slots at one node.
    private static List<Object> pipeline(NodeProcess node, List<List<String>> commands) {
        try (RedisProbe probe = new RedisProbe(RedisProbe.addressOf(node))) {
            probe.pipeline(List.of(List.of("READONLY")));
            return probe.pipeline(commands);
        }
    }

    private static List<Object> ballastLengths(NodeProcess node) {
        return pipeline(node, ballast(key -> List.of("STRLEN", key)));
    }

    private static void assertBallast(NodeProcess node) {
        assertThat(ballastLengths(node)).containsOnly((long) BALLAST.length());
    }

    private static long startedMoves(NodeProcess node) {
        return node.process()
                .log()
                .lines()
                .filter(line -> line.contains("Moving the Redis hash slots"))
                .count();
    }

    /// Returns a task that waits for the next move to begin, and kills the node that runs it.
    private static Runnable killerOfNextMover(List<NodeProcess> nodes) {
        Map<NodeProcess, Long> before =
                nodes.stream()
                        .collect(
                                Collectors.toMap(node -> node, RedisShardFaultsTest::startedMoves));
        return () -> {
            NodeProcess mover =
                    Conditions.awaitValue(
                            "a move",
                            RedisShards.DEADLINE,
                            () ->
                                    nodes.stream()
                                            .filter(node -> startedMoves(node) > before.get(node))
                                            .findFirst()
                                            .orElse(null));
            mover.kill();
            mover.restart();
        };
    }

    @Test
    void historiesStayLinearizableWhileTheClusterGrowsAndReshards() throws Exception {
        try (var cluster = startWithBallast()) {
            try (var load = new RedisWorkload(cluster.nodes(), 2)) {
                load.start(Duration.ofMillis(20));
                load.awaitProgress();
                Runnable killer = killerOfNextMover(cluster.nodes());
                cluster.join();
                killer.run();
                cluster.growTo(6);
                for (int id : List.of(2, 4, 5)) {
                    load.awaitProgress();
                    cluster.node(id).kill();
                    cluster.node(id).restart();
                }
                RedisShards.await(cluster.nodes(), 1);
                cluster.awaitBalanced();
                load.awaitProgress();
                load.stop();
                load.verify();
            }
            Conditions.await(
                    "three nodes without keys",
                    RedisShards.DEADLINE,
                    () ->
                            cluster.nodes().stream()
                                            .filter(
                                                    node ->
                                                            RedisProbe.call(node, "INFO memory")
                                                                    .toString()
                                                                    .contains("used_memory:0\r"))
                                            .count()
                                    == 3);
            reshardWithKills(cluster);
            assertBallast(cluster.node(6));
        }

        // One survivor has only some of the shards.
        assertThat(run("cluster", "recover", "--data", path("n1/data"), "--yes", "--lose-data"))
                .contains("Redis keys");
        try (NodeProcess survivor = NodeProcess.start(directory.resolve("n1"))) {
            Conditions.await(
                    "all slots",
                    RedisShards.DEADLINE,
                    () -> ballastLengths(survivor).stream().allMatch(Long.class::isInstance));
            assertThat(ballastLengths(survivor)).containsOnly(0L, (long) BALLAST.length());
        }
    }

    private static void reshardWithKills(TestCluster<NodeProcess> cluster) {
        List<String> violations = new CopyOnWriteArrayList<>();
        CheckedSlots slots = new CheckedSlots(violations::add);
        AtomicBoolean isStopped = new AtomicBoolean();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                cluster.nodes()
                        .forEach(
                                node ->
                                        threads.execute(
                                                () -> {
                                                    while (!isStopped.get()) {
                                                        step(slots, node);
                                                    }
                                                }));
                for (int shards : List.of(4, 2, 6)) {
                    Runnable killer = killerOfNextMover(cluster.nodes());
                    RedisShards.cli(cluster.node(1), "split " + shards);
                    killer.run();
                    RedisShards.await(cluster.nodes(), shards);
                }
                cluster.awaitBalanced();
            } finally {
                isStopped.set(true);
            }
        }
        slots.verify(pipeline(cluster.node(1), CheckedSlots.finalReads()));
        assertThat(violations).isEmpty();
        assertThat(slots.appends()).isGreaterThan(100);
    }

    private static void step(CheckedSlots slots, NodeProcess node) {
        List<Runnable> requests = new ArrayList<>();
        slots.step(
                (commands, done) -> requests.add(() -> done.accept(pipeline(node, commands))),
                ThreadLocalRandom.current());
        requests.forEach(Runnable::run);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(30));
    }

    @Test
    void backupsDuringMovesRestoreEveryKey() throws Exception {
        List<Integer> counts = List.of(1, 12);
        try (var cluster = startWithBallast()) {
            cluster.join();
            // A backup would wait for the creation of the groups.
            RedisShards.cli(cluster.node(1), "split 12");
            for (int shards : counts) {
                RedisShards.await(cluster.nodes(), shards == 1 ? 12 : 1);
                cluster.awaitBalanced();
                long before =
                        cluster.nodes().stream()
                                .mapToLong(RedisShardFaultsTest::startedMoves)
                                .sum();
                RedisShards.cli(cluster.node(1), "split " + shards);
                Conditions.await(
                        "a move",
                        RedisShards.DEADLINE,
                        () ->
                                cluster.nodes().stream()
                                                .mapToLong(RedisShardFaultsTest::startedMoves)
                                                .sum()
                                        > before);
                try (InputStream backup =
                        URI.create(cluster.node(4).httpUrl() + "/api/v1/backup")
                                .toURL()
                                .openStream()) {
                    Files.copy(backup, directory.resolve(shards + ".backup"));
                }
            }
        }
        long resumedMoves = 0;
        for (int shards : counts) {
            run("restore", path(shards + ".backup"), "--data", path("restored" + shards + "/data"));
            try (NodeProcess node = NodeProcess.start(directory.resolve("restored" + shards))) {
                RedisShards.await(List.of(node), shards);
                assertBallast(node);
                assertThat(RedisProbe.call(node, "DBSIZE")).isEqualTo((long) BALLAST_KEYS);
                resumedMoves += startedMoves(node);
            }
        }
        assertThat(resumedMoves).isPositive();
    }

    @Test
    void recoveryFromSurvivorsThatMissedAMoveNeedsConsent() throws Exception {
        try (var cluster = startWithBallast()) {
            cluster.join();
            for (int shards : List.of(8, 1)) {
                RedisShards.cli(cluster.node(1), "split " + shards);
                RedisShards.await(cluster.nodes(), shards);
            }
            RegistryShardProbe.awaitSpread(cluster, 8);
            cluster.stop(4);
            RedisShards.cli(cluster.node(1), "split 8");
            RedisShards.await(cluster.running(), 8);
        }
        CliRunner.Result refused = new CliRunner(directory).run(Map.of(), recoverFrom("n1", "n4"));
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.toString())
                .contains(
                        "Nothing was changed: the Redis keys of namespace 'default'",
                        "--lose-data");

        run(recoverFrom("n1", "n2"));
        try (NodeProcess node = NodeProcess.start(directory.resolve("merged"))) {
            RedisShards.await(List.of(node), 8);
            assertBallast(node);
        }
    }

    private String[] recoverFrom(String first, String second) {
        return new String[] {
            "cluster",
            "recover",
            "--yes",
            "--data",
            path("merged/data"),
            "--from",
            path(first + "/data"),
            "--from",
            path(second + "/data")
        };
    }

    @Test
    void spreadKeysSurviveAnUpgrade() throws Exception {
        String release = Release.latest().classpath();
        List<String> flags = List.of(NodeProcess.C1_ONLY_FLAG);
        try (var cluster =
                        new TestCluster<>(
                                directory,
                                4,
                                (home, settings) ->
                                        NodeProcess.start(
                                                JavaProcess.sameJava(),
                                                flags,
                                                release,
                                                home,
                                                settings));
                var load = new RedisWorkload(cluster.nodes(), 1)) {
            cluster.awaitBalanced();
            load.start(Duration.ofMillis(20));
            for (NodeProcess node : cluster.nodes()) {
                load.awaitProgress();
                node.terminate();
                node.restart(JavaProcess.sameClasspath());
                cluster.awaitHealth();
            }

            Conditions.await(
                    "finalize",
                    RedisShards.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);

            RedisShards.await(cluster.nodes(), 1);
            load.awaitProgress();
            load.stop();
            load.verify();
        }
    }

    @Test
    void keysMoveToTheNodesOfTheirNamespace() throws Exception {
        try (var cluster = startWithBallast()) {
            for (int i = 0; i < 3; i++) {
                cluster.join("node.namespace=default");
            }
            Conditions.await(
                    "keys on the reserved nodes",
                    RedisShards.DEADLINE,
                    () ->
                            TestCluster.ids(
                                            CliJson.list(
                                                            RedisShards.layout(cluster.node(1)),
                                                            "shards")
                                                    .getFirst(),
                                            "voters")
                                    .equals(List.of(4, 5, 6)));
            assertBallast(cluster.node(1));
        }
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private String run(String... command) throws Exception {
        CliRunner.Result result = new CliRunner(directory).run(Map.of(), command);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.toString();
    }
}
