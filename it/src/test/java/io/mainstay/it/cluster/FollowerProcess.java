package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// `mainstay restore --follow`, which serves on its own ports once it is promoted.
public final class FollowerProcess extends TestNode {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path data;
    private final CliRunner.RunningCommand command;

    /// Returns when `HOME/data` is a standby.
    ///
    /// @param options further words of the command, separated by spaces
    public FollowerProcess(TestArchive archive, String home, String options) throws IOException {
        super(List.of());
        data = archive.home().resolve(home + "/data");
        command =
                archive.start(
                        "restore --follow --data %s/data -X %s %s"
                                .formatted(home, String.join(" -X ", portSettings()), options)
                                .strip());
        try {
            await("standby/follow.lock");
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    void awaitServing() throws IOException {
        Object listeners = CliJson.parse(Files.readString(await("listeners.json")));
        onReady(name -> Objects.toString(CliJson.member(listeners, name), ""));
    }

    String log() throws IOException {
        return Files.readString(command.outFile()) + Files.readString(command.errFile());
    }

    private Path await(String name) throws IOException {
        Path file = data.resolve(name);
        Conditions.await(name, TIMEOUT, () -> !command.process().isAlive() || Files.exists(file));
        assertThat(command.process().isAlive()).as(Files.readString(command.errFile())).isTrue();
        return file;
    }

    /// Kills the process.
    @Override
    public void close() {
        command.process().destroyForcibly().onExit().join();
    }
}
