package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;

/// `mainstay lock` never lets the work of its program outlive the lock.
@LongTest
@Tag("zookeeper")
class LockCommandTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    private TestNode node;

    @BeforeEach
    void start() {
        node = EmbeddedNode.start(directory.resolve("node"));
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    private CliRunner.RunningCommand cli(Path input, String... arguments) throws IOException {
        return new CliRunner(directory)
                .start(
                        Map.of(
                                "MAINSTAY_SERVER",
                                node.httpUrl(),
                                "XDG_CONFIG_HOME",
                                directory.toString()),
                        input,
                        arguments);
    }

    /// Starts a script whose child sets this trap for SIGTERM, and then works until it is stopped.
    private CliRunner.RunningCommand holder(String trap) throws IOException {
        Files.writeString(
                directory.resolve("work.sh"),
                "trap '"
                        + trap
                        + "' TERM; sleep 1; echo $$ > new; mv new pid; for n in $(seq 600); do sleep 0.2; done");
        CliRunner.RunningCommand command =
                cli(
                        null,
                        "lock",
                        "report",
                        "--session",
                        "8",
                        "--",
                        "sh",
                        "-c",
                        "sh work.sh; echo done");
        Conditions.await("the work", TIMEOUT, () -> Files.exists(directory.resolve("pid")));
        return command;
    }

    private boolean isWorking() throws IOException {
        return ProcessHandle.of(Long.parseLong(Files.readString(directory.resolve("pid")).strip()))
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    @Test
    void lockIsHeldUntilTheTerminatedChildrenHaveExited() throws Exception {
        CliRunner.RunningCommand first = holder("sleep 3; touch cleaned; exit");
        first.process().destroy();
        assertThat(cli(null, "lock", "report", "--", "test", "-e", "cleaned").await().exitCode())
                .isZero();
        assertThat(first.await().out()).doesNotContain("done");
    }

    @Test
    void childrenEndWithAKilledCommand() throws Exception {
        holder("").process().destroyForcibly();
        assertThat(cli(null, "lock", "report", "--", "true").await().exitCode()).isZero();
        assertThat(isWorking()).isFalse();
    }

    @Test
    void childrenEndBeforeAPausedCommandLosesTheLock() throws Exception {
        Process command = holder("").process();
        try {
            assertThat(
                            new ProcessBuilder("sh", "-c", "kill -STOP " + command.pid())
                                    .start()
                                    .waitFor())
                    .isZero();
            assertThat(cli(null, "lock", "report", "--", "true").await().exitCode()).isZero();
            assertThat(isWorking()).isFalse();
        } finally {
            command.destroyForcibly();
        }
    }

    @Test
    void childThatIgnoresSigtermIsKilledWhenTheLockIsLost() throws Exception {
        CliRunner.RunningCommand command = holder("");
        assertThat(isWorking()).isTrue();
        node.close();
        node = null;
        assertThat(command.await().exitCode()).isEqualTo(1);
        assertThat(isWorking()).isFalse();
    }

    @Test
    void filterReadsLongKeysFromAFile() throws Exception {
        Path keys =
                Files.write(
                        directory.resolve("keys"),
                        IntStream.range(0, 10_000)
                                .mapToObj(i -> "k".repeat(300) + i + " ")
                                .toList());
        assertThat(cli(keys, "filter", "add", "urls").await().exitCode()).isZero();
        assertThat(cli(null, "filter", "has", "urls", "k".repeat(300) + "9999 ").await().exitCode())
                .isZero();
    }
}
