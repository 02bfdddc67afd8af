package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.Main;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// `config check` reports the same problems as `start`.
class ConfigCheckTest {

    @TempDir Path directory;

    private final StringWriter output = new StringWriter();

    private int run(String command, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of("--data", directory.resolve("data").toString()));
        arguments.addAll(List.of("-X", "journal.segment-bytes=16MiB"));
        SettingsCatalog.mainstay().all().stream()
                .filter(setting -> setting.key().endsWith(".port"))
                .forEach(port -> arguments.addAll(List.of("-X", port.key() + "=0")));
        for (String setting : settings) {
            arguments.addAll(List.of("-X", setting));
        }
        PrintWriter to = new PrintWriter(output, true);
        return Main.commandLine(ServerNode::start)
                .setOut(to)
                .setErr(to)
                .execute(arguments.toArray(String[]::new));
    }

    @Test
    void validConfigIsAcceptedAndNothingIsCreated() {
        assertThat(run("config check")).isZero();
        assertThat(output.toString()).contains("The configuration is valid.");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void portInUseIsReported() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run("config check", "http.port=" + other.getLocalPort())).isEqualTo(2);
        }
        assertThat(output.toString()).contains("http.port: cannot listen on 127.0.0.1:");
    }

    @Test
    void nonLocalBindAddressIsReported() {
        assertThat(run("config check", "bind=192.0.2.1")).isEqualTo(2);
        assertThat(output.toString()).contains("bind: 192.0.2.1 is not an address of this machine");
    }

    @Test
    void exposedNodeRequiresAUser() {
        assertThat(run("config check", "bind=0.0.0.0")).isEqualTo(2);
        assertThat(output.toString()).contains("there are no users yet");
    }

    @Test
    void fileInPlaceOfDataDirectoryIsReported() throws IOException {
        Files.writeString(directory.resolve("data"), "");
        assertThat(run("config check")).isEqualTo(2);
        assertThat(output.toString()).contains("data.dir: ").contains("is a file, not a directory");
    }

    @Test
    void directoryCreatedWithOtherSizesIsReported() {
        assertThat(run("user init")).isZero();
        assertThat(run("config check", "bind=0.0.0.0")).isZero();
        assertThat(run("config check", "groups.data=4", "journal.segment-bytes=32MiB"))
                .isEqualTo(2);
        assertThat(output.toString())
                .contains("groups.data is 4, but ")
                .contains("journal.segment-bytes is 33554432, but ");
    }

    @Test
    void directoryKeepsItsInitialSizes() {
        assertThat(run("user init", "groups.data=4")).isZero();
        assertThat(run("config check")).isZero();
        assertThat(run("user init --if-none")).as("a start: %s", output).isZero();
    }
}
