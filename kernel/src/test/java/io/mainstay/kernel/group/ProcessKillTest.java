package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Sends SIGKILL to a real process on a real disk: acknowledged writes survive at every durability
/// level, even the weakest.
class ProcessKillTest {

    private static final int ROUNDS = Boolean.getBoolean("mainstay.long") ? 15 : 2;

    @TempDir Path directory;

    @ParameterizedTest
    @EnumSource(names = {"QUORUM_FSYNC", "LEADER_MEMORY"})
    void killedProcessLosesNoAcknowledgedWrite(Durability level) throws Exception {
        SplittableRandom random = new SplittableRandom(level.ordinal());

        long answered = 0;
        for (int round = 0; round < ROUNDS; round++) {
            List<String> lines = outcomesUntilKilled(level, 200 + random.nextInt(3_000));
            assertThat(lines).allMatch("Applied"::equals);
            answered += lines.size();
            assertThat(survivingCommands()).isGreaterThanOrEqualTo(answered);
        }
    }

    private List<String> outcomesUntilKilled(Durability level, int wanted) throws Exception {
        String classPath =
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"));
        Process process =
                new ProcessBuilder(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                classPath,
                                ProposingProcess.class.getName(),
                                directory.toString(),
                                level.name())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        List<String> lines = new ArrayList<>();
        try (BufferedReader out = process.inputReader()) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                // The process logs to the same stream.
                if (line.matches("Applied|Rejected|Unknown")) {
                    lines.add(line);
                }
                if (lines.size() == wanted) {
                    // Not `Process.destroyForcibly`, which closes the stream: the outcomes still
                    // buffered in it count.
                    process.toHandle().destroyForcibly();
                }
            }
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(lines).hasSizeGreaterThanOrEqualTo(wanted);
        return lines;
    }

    private long survivingCommands() throws IOException, InterruptedException {
        Platform platform = RealPlatform.at(directory);
        List<ProbeMachine> machines = new ArrayList<>();
        try (SegmentedJournal journal = SegmentedJournal.open(ProposingProcess.JOURNAL, platform);
                RaftGroups groups =
                        RaftGroups.open(
                                ProposingProcess.GROUPS,
                                platform,
                                journal,
                                id -> {
                                    machines.add(new ProbeMachine());
                                    return List.of(machines.getLast());
                                })) {
            groups.start();
            assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
            return machines.get(1).publishedCount;
        }
    }
}
