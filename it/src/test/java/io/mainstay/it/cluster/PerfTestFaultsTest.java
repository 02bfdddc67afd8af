package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Tests that RabbitMQ's PerfTest, configured with three nodes, keeps running while its queue's
/// leader is killed or hangs.
@LongTest
@Tag("amqp-peers")
class PerfTestFaultsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int FAULTS = 4;

    /// Matches an output line that reports confirmed and received messages.
    private static final Pattern PROGRESS_LINE =
            Pattern.compile("confirmed: [1-9]\\d* msg/s.*received: [1-9]\\d* msg/s");

    @TempDir Path directory;

    private JavaProcess launch(List<NodeProcess> nodes) {
        String uris =
                nodes.stream()
                        .map(node -> "amqp://127.0.0.1:" + node.amqpPort())
                        .collect(Collectors.joining(","));
        return JavaProcess.start(
                new JavaProcess.Command(
                        "perf-test",
                        JavaProcess.sameJava(),
                        JavaProcess.quickStartFlags("128m"),
                        JavaProcess.classpathOf(ExamplePaths.perfTest()),
                        "com.rabbitmq.perf.PerfTest",
                        List.of(
                                "--uris",
                                uris,
                                "--queue",
                                "load",
                                "--flag",
                                "persistent",
                                "--auto-delete",
                                "false",
                                "--producers",
                                "3",
                                "--consumers",
                                "3",
                                "--rate",
                                "100",
                                "--confirm",
                                "50",
                                "--qos",
                                "100",
                                // All producers may be at the node that hangs. With the default
                                // heartbeat, their confirms time out before they reconnect.
                                "--heartbeat",
                                "3",
                                "--connection-recovery-interval",
                                "1"),
                        directory.resolve("perf-test.log")));
    }

    /// Waits for a few more seconds in which messages flowed.
    private static void awaitProgress(JavaProcess load) {
        long enough = seconds(load) + 3;
        Conditions.await(
                "messages of PerfTest",
                TIMEOUT,
                () -> {
                    assertThat(load.isAlive()).as(load.log()).isTrue();
                    return seconds(load) >= enough;
                });
    }

    private static long seconds(JavaProcess load) {
        Matcher lines = PROGRESS_LINE.matcher(load.log());
        return lines.results().count();
    }

    @Test
    void perfTestContinuesThroughLeaderFaults() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory);
                JavaProcess load = launch(cluster.nodes())) {
            awaitProgress(load);
            for (int fault = 0; fault < FAULTS; fault++) {
                NodeProcess leader = cluster.queueLeader("load");
                if (fault % 2 == 0) {
                    leader.kill();
                    awaitProgress(load);
                    leader.restart();
                } else {
                    leader.process().pause();
                    awaitProgress(load);
                    leader.process().resume();
                }
                cluster.awaitHealth();
                awaitProgress(load);
            }
            assertThat(load.terminate()).isTrue();
            assertThat(load.log()).doesNotContain("Main thread caught exception");
        }
    }
}
