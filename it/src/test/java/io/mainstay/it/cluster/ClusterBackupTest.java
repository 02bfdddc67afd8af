package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.CrossGroupLoad.Progress;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Backs up, restores and recovers a cluster in which no node has all raft groups.
@LongTest
@Tag("cluster-storage")
class ClusterBackupTest {
    private record Backup(Path file, Progress acknowledged) {}

    @TempDir Path directory;

    private CliRunner.Result run(String... command) throws Exception {
        return new CliRunner(directory).run(Map.of(), command);
    }

    private static String succeeded(CliRunner.Result result) {
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    private String data(String home) {
        return directory.resolve(home).resolve("data").toString();
    }

    private CliRunner.Result tryBackup(TestNode node, String name) {
        return new InProcessCli(Map.of())
                .run("backup", directory.resolve(name).toString(), "--server", node.httpUrl());
    }

    private Backup backUp(TestNode node, String name, Progress acknowledged) {
        succeeded(tryBackup(node, name));
        return new Backup(directory.resolve(name), acknowledged);
    }

    private void assertWhole(String home, Progress acknowledged) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve(home))) {
            CrossGroupLoad.assertWhole(node, acknowledged);
            QueueBacklog.consumeAllAt(node);
        }
    }

    private void restore(Backup backup, String home) throws Exception {
        succeeded(run("restore", backup.file.toString(), "--data", data(home)));
    }

    @Test
    void backupsUnderLoadAndDuringMovesRestoreWholeTransactions() throws Exception {
        List<Backup> backups = new ArrayList<>();
        try (var cluster = TestCluster.embedded(directory, 5)) {
            cluster.awaitBalanced();
            new QueueBacklog(cluster.node(1).amqpPort()).close();
            try (CrossGroupLoad load = new CrossGroupLoad(cluster.node(5))) {
                Progress beforeJoin = load.advance();
                Path scheduled = directory.resolve("scheduled");
                TestNode withoutReplicas =
                        cluster.join("cluster.replicas=false", "backup.folder=" + scheduled);
                backups.add(
                        new Backup(
                                Conditions.awaitValue(
                                        "a scheduled backup",
                                        CrossGroupLoad.TIMEOUT,
                                        () -> firstBackupIn(scheduled)),
                                beforeJoin));

                cluster.join();
                cluster.awaitStatus(
                        "a move",
                        status -> Boolean.FALSE.equals(CliJson.member(status, "balanced")));
                Progress acknowledged = load.advance();
                var concurrent =
                        CompletableFuture.supplyAsync(
                                () -> backUp(withoutReplicas, "second.backup", acknowledged));
                backups.add(backUp(cluster.node(2), "third.backup", acknowledged));
                backups.add(concurrent.join());
            }
        }
        for (int i = 1; i < backups.size(); i++) {
            restore(backups.get(i), "copy" + i);
            assertWhole("copy" + i, backups.get(i).acknowledged);
        }
        restore(backups.getFirst(), "grown/n1");
        try (var grown = TestCluster.embedded(directory.resolve("grown"), 3)) {
            grown.awaitBalanced();
            assertThat(grown.voters("1")).hasSize(3);
            CrossGroupLoad.assertWhole(grown.node(3), backups.getFirst().acknowledged);
            QueueBacklog.consumeAllAt(grown.node(2));
        }
    }

    private static Path firstBackupIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
            return files.filter(file -> file.toString().endsWith(".backup"))
                    .findFirst()
                    .orElse(null);
        }
    }

    @Test
    void lostGroupsFailABackupAndAreNamedByRecovery() throws Exception {
        Progress acknowledged;
        int lostNode;
        try (var cluster = TestCluster.embedded(directory, 5)) {
            cluster.awaitBalanced();
            new QueueBacklog(cluster.node(1).amqpPort()).close();
            CrossGroupLoad load = new CrossGroupLoad(cluster.node(5));
            try (load) {
                load.advance();
            }
            acknowledged = load.progress();
            lostNode =
                    CliJson.list(cluster.awaitBalanced(), "groups").stream()
                            .filter(
                                    group ->
                                            CliJson.member(group, "name")
                                                    .toString()
                                                    .matches("\\d+"))
                            .map(group -> TestCluster.ids(group, "voters"))
                            .filter(voters -> voters.size() == 1)
                            .findFirst()
                            .orElseThrow()
                            .getFirst();
            cluster.stop(lostNode);
            CliRunner.Result failed = tryBackup(cluster.running().getFirst(), "incomplete.backup");
            assertThat(failed.exitCode()).isNotZero();
            assertThat(failed.err()).contains("Cannot back up raft groups");
            assertThat(directory.resolve("incomplete.backup")).doesNotExist();
            assertThat(failed.err()).contains("--allow-partial");
        }
        List<String> merge =
                new ArrayList<>(List.of("cluster", "recover", "--yes", "--data", data("merged")));
        for (int id = 5; id >= 1; id--) {
            merge.add("--from=" + data("n" + id));
        }
        assertThat(succeeded(run(merge.toArray(String[]::new)))).doesNotContain("Lost with");
        assertWhole("merged", acknowledged);

        String survivor = "n" + (lostNode % 5 + 1);
        assertThat(run("cluster", "recover", "--yes", "--data", data(survivor)).err())
                .contains("Nothing was changed", "--lose-data");
        String report =
                succeeded(
                        run(
                                "cluster",
                                "recover",
                                "--yes",
                                "--lose-data",
                                "--data",
                                data(survivor)));
        assertThat(report).contains("of topic 'factor-1'", "of queue").doesNotContain("factor-5");
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve(survivor))) {
            List<List<Integer>> queues = CrossGroupLoad.readQueues(node);
            for (int i = 0; i < queues.size(); i++) {
                assertThat(queues.get(i))
                        .as("q%d after %s", i, report)
                        .hasSize(report.contains("'q" + i + "'") ? 0 : acknowledged.amqp());
            }
        }
    }

    @Test
    void singleNodeWithAddedGroupsIsRestored() throws Exception {
        Backup backup;
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("alone"));
                CrossGroupLoad load = new CrossGroupLoad(node)) {
            new QueueBacklog(node.amqpPort()).close();
            backup = backUp(node, "alone.backup", load.advance());
        }
        restore(backup, "copy");
        assertWhole("copy", backup.acknowledged);
    }
}
