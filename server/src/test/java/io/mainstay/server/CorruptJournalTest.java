package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.ExitCode;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A node with corrupt files does not start, and reports the file and what to do.
class CorruptJournalTest {

    /// Overrides the ports of all heads, because other processes may use the default ones.
    private static final List<String> PORTS =
            ServerModules.MAINSTAY.heads().stream()
                    .flatMap(head -> head.ports().stream())
                    .map(port -> port.id() + ".port")
                    .toList();

    @TempDir Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void createCleanlyStoppedNode() throws Exception {
        Map<String, String> flags = new HashMap<>();
        flags.put("data.dir", directory.toString());
        flags.put("journal.segment-bytes", "16MiB");
        PORTS.forEach(port -> flags.put(port, "0"));
        ServerNode.start(ConfigLoader.load(null, flags, Map.of())).close();
    }

    private int run(String... arguments) {
        return Main.commandLine(ServerNode::start)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
    }

    private int start() {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "start",
                                "--data",
                                directory.toString(),
                                "-X",
                                "journal.segment-bytes=16MiB"));
        PORTS.forEach(port -> arguments.addAll(List.of("-X", port + "=0")));
        return run(arguments.toArray(String[]::new));
    }

    private void flip(String name, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(name));
        bytes[at] ^= 1;
        Files.write(directory.resolve(name), bytes);
    }

    @Test
    void corruptSegmentIsReportedByStartAndVerify() throws IOException {
        flip("journal/0000000000000001.seg", 300);
        assertThat(start()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("0000000000000001.seg")
                .contains("position")
                .contains("mainstay journal verify --data " + directory)
                .doesNotContain("Exception");
        assertThat(run("journal", "verify", "--data", directory.toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).contains("0000000000000001.seg");
    }

    @Test
    void corruptSegmentIsReportedByUserInit() throws IOException {
        flip("journal/0000000000000001.seg", 300);
        assertThat(run("user", "init", "--data", directory.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("0000000000000001.seg")
                .contains("mainstay journal verify --data " + directory)
                .doesNotContain("Exception");
    }

    @Test
    void corruptIdentityFileIsReported() throws IOException {
        flip("identity", 20);
        assertThat(start()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("identity is corrupt").doesNotContain("Exception");
    }

    @Test
    void missingSegmentIsReported() throws IOException {
        Files.delete(directory.resolve("journal/0000000000000001.seg"));
        assertThat(start()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("missing").doesNotContain("Exception");
        assertThat(run("journal", "verify", "--data", directory.toString()))
                .isEqualTo(ExitCode.FAILED);
    }
}
