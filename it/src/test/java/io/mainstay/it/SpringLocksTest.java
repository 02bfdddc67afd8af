package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/// Runs the example `spring-locks`, which uses Spring Integration's `LockRegistry` and
/// `LeaderInitiator` from our starter, while the leader stops.
@LongTest
@Tag("zookeeper")
class SpringLocksTest {

    @TempDir Path directory;

    private SpringProgram launch(NodeProcess node, String name) {
        return SpringProgram.launch(
                name,
                ExamplePaths.springLocks(),
                "io.mainstay.example.locks.ReportsApplication",
                directory,
                "--mainstay.client.addresses=127.0.0.1:" + node.grpcPort(),
                "--mainstay.locks.addresses=" + node.httpUrl(),
                "--reports.name=" + name,
                "--reports.page=" + directory.resolve("page"));
    }

    @Test
    void oneInstanceLeadsAndWritesAreExclusive() {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                SpringProgram one = launch(node, "one");
                SpringProgram two = launch(node, "two")) {
            List<SpringProgram> both = List.of(one, two);
            both.forEach(
                    program ->
                            program.await(
                                    "reports", () -> program.linesAfter("wrote").size() >= 20));
            one.await("a leader", () -> !SpringProgram.linesAfter(both, "leads").isEmpty());
            assertThat(SpringProgram.linesAfter(both, "leads"))
                    .as(one.process().log() + two.process().log())
                    .hasSize(1);
            assertThat(SpringProgram.linesAfter(both, "clash")).isEmpty();
            assertThat(SpringProgram.linesAfter(both, "wrote")).doesNotHaveDuplicates();
            both.forEach(SpringLocksTest::assertTokensRise);

            SpringProgram leader = one.linesAfter("leads").isEmpty() ? two : one;
            SpringProgram other = leader == one ? two : one;
            leader.close();
            other.await("to lead", () -> !other.linesAfter("leads").isEmpty());
            int before = other.linesAfter("wrote").size();
            other.await("to write on", () -> other.linesAfter("wrote").size() > before + 1);
            assertTokensRise(other);
        }
    }

    private static void assertTokensRise(SpringProgram program) {
        assertThat(program.linesAfter("wrote").stream().map(Long::valueOf).toList()).isSorted();
    }
}
