package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.consul.ConsulClient;
import io.mainstay.it.system.restore.RestoreWitness;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Takes a cluster back to an earlier state while its clients keep running. They have seen later leaders,
/// offsets and outcomes; see [RestoreWitness] for what they require.
@LongTest
@Tag("system-restore")
@Timeout(600)
class RestoreSystemTest {
    private static final int RESTARTS = 3;
    private static final List<String> CLIENT_PORTS =
            List.of("kafka", "rocketmq", "rocketmq-broker", "consul", "dtm");

    @TempDir Path directory;

    /// Returns the settings of a node that takes this one's place.
    private static String[] inPlaceOf(TestNode node, String... more) {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.add(ConsulClient.ENABLED);
        CLIENT_PORTS.forEach(name -> settings.add(name + ".port=" + node.port(name)));
        return settings.toArray(String[]::new);
    }

    private void run(Object... arguments) throws Exception {
        CliRunner.Result result =
                new CliRunner(directory)
                        .run(
                                Map.of(),
                                Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    @Test
    void clientsOutliveARestoreAndASecondOneInParts() throws Exception {
        Path backup = directory.resolve("backup");
        Path home = directory.resolve("original");
        EmbeddedNode first = EmbeddedNode.start(home, ConsulClient.ENABLED);
        String[] settings = inPlaceOf(first);
        try (RestoreWitness clients = new RestoreWitness(List.of(first))) {
            try (first) {
                clients.beforeBackup(first);
                run("backup", backup, "--server", first.httpUrl());
            }
            for (int i = 1; i < RESTARTS; i++) {
                EmbeddedNode.start(home, settings).close();
            }
            try (EmbeddedNode original = EmbeddedNode.start(home, settings)) {
                clients.afterBackup(original);
            }

            run("restore", backup, "--data", directory.resolve("restored/data"));
            try (EmbeddedNode restored =
                    EmbeddedNode.start(directory.resolve("restored"), settings)) {
                clients.afterRestore(restored);
            }

            run("restore", backup, "--part", "1/2", "--data", directory.resolve("n1/data"));
            run("restore", backup, "--part", "2/2", "--data", directory.resolve("n2/data"));
            try (var parts = TestCluster.embedded(directory, 0)) {
                parts.join(settings);
                parts.join(ConsulClient.ENABLED);
                parts.awaitBalanced();
                clients.afterRestore(parts.node(1));
            }
        }
    }

    @Test
    void clientsOutliveTheRecoveryOfANodeThatWasBehind() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 3, ConsulClient.ENABLED)) {
            cluster.awaitBalanced();
            try (RestoreWitness clients = new RestoreWitness(cluster.nodes())) {
                clients.beforeBackup(cluster.node(1));
                cluster.awaitHealth();
                cluster.stop(1);
                clients.afterBackup(cluster.node(2));
                cluster.close();

                run("cluster", "recover", "--data", directory.resolve("n1/data"), "--yes");
                // Kafka clients that never bootstrap again know only the nodes that they saw last.
                try (EmbeddedNode survivor =
                        EmbeddedNode.start(
                                directory.resolve("n1"),
                                inPlaceOf(cluster.node(2), "node.id=n1"))) {
                    clients.afterRestore(survivor);
                }
            }
        }
    }
}
