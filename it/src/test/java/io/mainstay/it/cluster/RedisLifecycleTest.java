package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.RedisProbe.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Redis keys outlive the node that first stored them, a restore and a recovery.
@LongTest
@Tag("redis")
class RedisLifecycleTest {
    @TempDir Path directory;

    @Test
    void keysFollowTheCluster() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(directory, 1, "journal.segment-bytes=16MiB")) {
            assertThat(call(cluster.node(1), "INCR n")).isEqualTo(1L);
            run("backup", path("alone.backup"), "--server", cluster.node(1).httpUrl());
            cluster.growTo(4);
            assertThat(call(cluster.node(4), "INCR n")).isEqualTo(2L);
            cluster.awaitBalanced();
            run("backup", path("observer.backup"), "--server", cluster.node(4).httpUrl());
            run("cluster", "remove", "n1", "--yes", "--server", cluster.node(2).httpUrl());
            cluster.stop(1);
            assertThat(cluster.voters("keyspace")).containsExactly(2, 3, 4);
            assertThat(call(cluster.node(2), "INCR n")).isEqualTo(3L);
        }
        run("restore", path("alone.backup"), "--data", path("alone/data"));
        assertCountsOn("alone", 2);
        run("restore", path("observer.backup"), "--data", path("observer/data"));
        assertCountsOn("observer", 3);
        run("cluster", "recover", "--data", path("n2/data"), "--yes");
        assertCountsOn("n2", 4);
    }

    @Test
    void recoveryTakesTheKeysFromAnySurvivor() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(directory, 3, "journal.segment-bytes=16MiB")) {
            cluster.awaitBalanced();
            cluster.stop(3);
            assertThat(call(cluster.node(2), "INCR n")).isEqualTo(1L);
        }
        run(
                "cluster",
                "recover",
                "--data",
                path("merged/data"),
                "--from",
                path("n3/data"),
                "--from",
                path("n2/data"),
                "--yes");
        assertCountsOn("merged", 2);
        run("cluster", "recover", "--data", path("n3/data"), "--yes");
        assertCountsOn("n3", 1);
    }

    private void assertCountsOn(String home, long next) {
        try (NodeProcess node = NodeProcess.start(directory.resolve(home))) {
            assertThat(call(node, "INCR n")).isEqualTo(next);
        }
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private void run(String... command) throws Exception {
        CliRunner.Result result = new CliRunner(directory).run(Map.of(), command);
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    @Test
    void discoveryNamesAMasterWhileTheGroupIsCreatedAndBalanced() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(directory, 3)) {
            cluster.awaitBalanced();
            for (int i = 0; i < 90; i++) {
                NodeProcess node = cluster.node(1 + i % 3);
                assertThat(call(node, "INCR n")).isEqualTo(i + 1L);
                assertThat(call(node, "CLUSTER SLOTS")).isInstanceOf(List.class);
            }
        }
    }
}
