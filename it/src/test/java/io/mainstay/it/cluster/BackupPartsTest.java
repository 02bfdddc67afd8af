package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.CrossGroupLoad.Progress;
import io.mainstay.it.redis.RedisShards;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Restores the backup of a cluster of four nodes onto several nodes, each with one part.
@LongTest
@Tag("cluster-restore")
class BackupPartsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SERVICES = 20;

    private static Path backup;
    private static Path laterBackup;
    private static Progress acknowledged;
    private static Object originalCluster;

    @TempDir Path directory;

    @BeforeAll
    static void backUpUnderLoad(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.embedded(home, 4)) {
            RegistryShardProbe.awaitSpread(cluster, 8);
            originalCluster = CliJson.member(cluster.awaitBalanced(), "cluster");
            TestNode node = cluster.node(2);
            new QueueBacklog(node.amqpPort()).close();
            try (Jedis redis = redis(node)) {
                redis.set("key", "value");
            }
            RedisShards.await(cluster.nodes(), 1);
            for (int i = 0; i < SERVICES; i++) {
                String instance = HeartbeatingClient.instance("APP" + i, "instance-" + i, 3_600);
                assertThat(
                                TestHttp.call("POST", node.eurekaUrl() + "apps/APP" + i, instance)
                                        .status())
                        .isEqualTo(204);
            }
            try (CrossGroupLoad load = new CrossGroupLoad(node)) {
                acknowledged = load.advance();
                backup = backUp(node, home.resolve("first.backup"));
                load.advance();
            }
            laterBackup = backUp(node, home.resolve("later.backup"));
        }
    }

    private static Jedis redis(TestNode node) {
        return new Jedis(node.address(), node.redisPort(), 60_000);
    }

    private static Path backUp(TestNode node, Path file) {
        CliRunner.Result result =
                new InProcessCli(Map.of())
                        .run("backup", file.toString(), "--server", node.httpUrl());
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return file;
    }

    private Object restore(Path file, String part, String home) throws Exception {
        CliRunner.Result result =
                new CliRunner(directory)
                        .run(
                                Map.of(),
                                "restore",
                                file.toString(),
                                "--part",
                                part,
                                "--data",
                                home + "/data",
                                "-o",
                                "json");
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return CliJson.parse(result.out());
    }

    private static void awaitMissingParts(TestNode node, String parts) {
        Conditions.await(
                "the problem of parts " + parts,
                TIMEOUT,
                () ->
                        new InProcessCli(Map.of())
                                .run("status", "--server", node.httpUrl())
                                .out()
                                .contains("have started: " + parts));
    }

    private static void assertComplete(TestNode node) throws Exception {
        CrossGroupLoad.assertWhole(node, acknowledged);
        QueueBacklog.consumeAllAt(node);
        try (Jedis redis = redis(node)) {
            assertThat(redis.get("key")).isEqualTo("value");
        }
        for (int i = 0; i < SERVICES; i++) {
            assertThat(RegistryShardProbe.count(node, "/APP" + i)).isOne();
            assertThat(TestHttp.get(node.eurekaUrl() + "apps/APP" + i).body())
                    .contains("instance-" + i);
        }
    }

    @Test
    void partsFormAReplicatedClusterDespiteKills() throws Exception {
        List<Integer> groups = new ArrayList<>();
        for (int part = 1; part <= 4; part++) {
            Object restored = restore(backup, part + "/4", "n" + part);
            groups.addAll(TestCluster.ids(restored, "groups"));
            assertThat(nonZeroBytes(directory.resolve("n" + part)))
                    .isLessThan(Files.size(backup) / 2);
        }
        assertThat(groups).doesNotHaveDuplicates();

        try (var cluster = TestCluster.processes(directory, 2)) {
            awaitMissingParts(cluster.node(2), "3/4, 4/4");
            try (var connection = CrossGroupLoad.connect(cluster.node(2))) {
                connection.createChannel().exchangeDeclare("while-forming", "fanout", true);
            }
            cluster.stop(1);
            cluster.stop(2);
            cluster.node(1).restart();
            cluster.growTo(4);
            // The second node has the only replica of its part, and does not know these leaders.
            cluster.awaitStatus(
                    "a leader on a later node",
                    status ->
                            CliJson.list(status, "groups").stream()
                                    .filter(
                                            group ->
                                                    CliJson.member(group, "name")
                                                            .toString()
                                                            .startsWith("services"))
                                    .anyMatch(
                                            group ->
                                                    TestCluster.number(group, "leader")
                                                            > TestCluster.perNode(status, "node")
                                                                    .get(1)));
            cluster.node(2).restart();
            cluster.stop(3);
            cluster.node(3).restart();

            Object status = cluster.awaitBalanced();
            assertThat(CliJson.member(status, "cluster")).isNotEqualTo(originalCluster);
            for (int group = 1; group <= 8; group++) {
                assertThat(cluster.voters("" + group)).hasSize(3);
            }
            assertComplete(cluster.node(4));
            cluster.stop(1);
            QueueBacklog.consumeAllAt(cluster.node(3));
            try (var connection = CrossGroupLoad.connect(cluster.node(3))) {
                connection.createChannel().exchangeDeclarePassive("while-forming");
            }
        }
    }

    /// Measures a directory without the preallocated space of its journal.
    private static long nonZeroBytes(Path home) throws Exception {
        long count = 0;
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (byte each : Files.readAllBytes(file)) {
                    count += each == 0 ? 0 : 1;
                }
            }
        }
        return count;
    }

    @Test
    void wrongPartsAreRejectedAndTheRightOnesStillJoin() throws Exception {
        for (int part = 1; part <= 3; part++) {
            restore(backup, part + "/3", "n" + part);
        }
        restore(backup, "2/3", "twice");
        restore(backup, "3/4", "other-count");
        restore(laterBackup, "3/3", "other-backup");

        assertThatThrownBy(() -> EmbeddedNode.start(directory.resolve("n2")))
                .hasStackTraceContaining("--join");
        try (var unrelated = TestCluster.embedded(directory.resolve("unrelated"), 1)) {
            Files.createSymbolicLink(directory.resolve("unrelated/n2"), directory.resolve("n2"));
            assertThatThrownBy(unrelated::join).hasStackTraceContaining("not waiting for any part");
        }
        try (var cluster = TestCluster.embedded(directory, 2)) {
            assertThatThrownBy(() -> cluster.joinAs("twice"))
                    .hasStackTraceContaining("already joined");
            assertThatThrownBy(() -> cluster.joinAs("other-count"))
                    .hasStackTraceContaining("in 3 parts");
            assertThatThrownBy(() -> cluster.joinAs("other-backup"))
                    .hasStackTraceContaining("another backup");
            awaitMissingParts(cluster.node(1), "3/3");
            assertThat(cluster.tryCli("remove part-3 --yes").err()).contains("--lose-data");

            cluster.join();
            cluster.awaitBalanced();
            assertComplete(cluster.node(3));
        }
    }

    @Test
    void seedNodesFormTheClusterAndResumeAnInterruptedJoin() throws Exception {
        List<String> seeds =
                List.of(TestHost.local().peerAddress(), TestHost.local().peerAddress());
        restore(backup, "1/2", "n1");
        restore(backup, "2/2", "n2");
        try (EmbeddedNode first = startSeed(seeds, 1)) {
            // Fails the start after the cluster has accepted the join.
            Path obstacle = Files.createDirectory(directory.resolve("n2/data/identity.tmp"));
            assertThatThrownBy(() -> startSeed(seeds, 2)).hasStackTraceContaining("identity.tmp");
            assertThat(TestHttp.get(first.httpUrl() + "/api/v1/cluster").body())
                    .contains(seeds.getLast());
            Files.delete(obstacle);

            try (EmbeddedNode second = startSeed(seeds, 2)) {
                assertComplete(second);
            }
        }
    }

    private EmbeddedNode startSeed(List<String> seeds, int number) {
        return EmbeddedNode.start(
                directory.resolve("n" + number),
                "cluster.nodes=" + String.join(",", seeds),
                "cluster.secret=the-secret-of-the-restored-cluster",
                "cluster.address=" + seeds.get(number - 1));
    }
}
