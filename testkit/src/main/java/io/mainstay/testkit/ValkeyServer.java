package io.mainstay.testkit;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A Valkey process on loopback, without persistence unless the options turn it on.
public final class ValkeyServer implements AutoCloseable {

    private final int port = ReservedPorts.reserve();
    private final Process process;

    /// Starts the server, and waits until it accepts connections.
    ///
    /// @param options further arguments, such as `--appendonly`, `yes`
    public ValkeyServer(Path home, String... options) throws IOException {
        String program = TestTools.require("valkey-server");
        Path config = Files.createDirectories(home).resolve("valkey.conf").toAbsolutePath();
        Files.writeString(config, "bind 127.0.0.1\nport " + port + "\nsave \"\"\n");
        List<String> command = new ArrayList<>(List.of(program, config.toString()));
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
