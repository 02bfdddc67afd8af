package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A log archive of a test, and the commands that read it.
///
/// @param place the settings that say where it is, and may replace the short interval
public record TestArchive(Path home, List<String> place) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public TestArchive(Path home) {
        this(home, List.of("archive.directory=" + home.resolve("archive")));
    }

    Path directory() {
        return home.resolve("archive");
    }

    public String[] settings(String... more) {
        return Stream.of(List.of("archive.interval-ms=500"), place, List.of(more))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    /// @param command its words, separated by spaces
    CliRunner.RunningCommand start(String command) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        Stream.of(settings("journal.segment-bytes=16MiB"))
                .forEach(setting -> arguments.addAll(List.of("-X", setting)));
        if (command.startsWith("promote") && !command.contains(".port=")) {
            // It checks that the ports are free.
            TestNode.anyPorts().forEach(setting -> arguments.addAll(List.of("-X", setting)));
        }
        return new CliRunner(home).start(Map.of(), null, arguments.toArray(String[]::new));
    }

    CliRunner.Result tryRun(String command) throws Exception {
        return start(command).await();
    }

    /// Returns the JSON output of a command that must succeed.
    public Object run(String command) throws Exception {
        CliRunner.Result result = tryRun(command + " -o json");
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return CliJson.parse(result.out());
    }

    /// Waits for a restore point that has everything acknowledged before the call, and returns a
    /// time that selects it.
    public Instant awaitRestorePoint(TestNode node) {
        // The cut of the first point with a later time may have begun earlier.
        awaitPointAfter(node, awaitPointAfter(node, Instant.now()));
        Instant time = Instant.now();
        awaitPointAfter(node, time);
        return time;
    }

    private static Instant awaitPointAfter(TestNode node, Instant time) {
        return Conditions.awaitValue(
                "a restore point after " + time,
                TIMEOUT,
                () -> {
                    Instant asked = Instant.now();
                    boolean hasPoint =
                            TestHttp.get(node.httpUrl() + "/api/v1/overview")
                                    .body()
                                    .contains("newest restore point");
                    return hasPoint && asked.minus(age(node)).isAfter(time) ? Instant.now() : null;
                });
    }

    static Duration age(TestNode node) throws Exception {
        String line =
                TestHttp.get(node.httpUrl() + "/metrics")
                        .body()
                        .lines()
                        .filter(each -> each.startsWith("mainstay_archive_age_seconds"))
                        .findFirst()
                        .orElseThrow();
        return Duration.ofMillis(
                (long) (1e3 * Double.parseDouble(line.substring(line.lastIndexOf(' ')))) + 1);
    }

    /// Creates a standby in `HOME/data`, and kills its process.
    void createStandby(String standbyHome, String options) throws Exception {
        new FollowerProcess(this, standbyHome, options).close();
    }

    /// Lists the archive's objects of one kind, such as `logs`, oldest first.
    List<Path> objects(String kind) throws IOException {
        try (Stream<Path> files = Files.walk(directory())) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains("/" + kind + "/"))
                    .filter(file -> !file.toString().endsWith(".tmp"))
                    .sorted()
                    .toList();
        }
    }
}
