package io.mainstay.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A Valkey process on loopback, without persistence unless the options turn it on.
public final class ValkeyServer implements AutoCloseable {

    /// The directory that the README installs Valkey into, which is searched after the `PATH`.
    private static final String INSTALLED = "/opt/mainstay-valkey/bin";

    private final int port = ReservedPorts.reserve();
    private final Process process;

    /// Returns a program of Valkey, such as `valkey-cli`, if it is installed.
    public static Optional<Path> program(String name) {
        return Stream.of(
                        (System.getenv().getOrDefault("PATH", "") + ":" + INSTALLED).split(":", -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Starts the server, and waits until it accepts connections.
    ///
    /// @param options further arguments, such as `--appendonly`, `yes`
    public ValkeyServer(Path home, String... options) throws IOException {
        Path program =
                program("valkey-server")
                        .orElseThrow(() -> new IOException("valkey-server is not installed"));
        Path config = Files.createDirectories(home).resolve("valkey.conf").toAbsolutePath();
        Files.writeString(config, "bind 127.0.0.1\nport " + port + "\nsave \"\"\n");
        List<String> command = new ArrayList<>(List.of(program.toString(), config.toString()));
        command.addAll(List.of(options));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("valkey.log").toFile());
        builder.environment().put("LC_ALL", "C"); // SORT and Lua compare strings by locale
        process = builder.start();
        try {
            Conditions.await("Valkey in " + home, Duration.ofMinutes(1), this::isListening);
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    private boolean isListening() {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    public long pid() {
        return process.pid();
    }

    /// Kills the process.
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
