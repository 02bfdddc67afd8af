package io.mainstay.testkit;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A Mosquitto process on loopback, without users or persistence.
public final class MosquittoServer implements AutoCloseable {

    private final int port = ReservedPorts.reserve();
    private final Process process;

    /// Starts the server, and waits until it accepts connections.
    ///
    /// @param settings further lines of `mosquitto.conf`
    public MosquittoServer(Path home, String... settings) throws IOException {
        Path config = Files.createDirectories(home).resolve("mosquitto.conf").toAbsolutePath();
        Files.writeString(
                config,
                "listener "
                        + port
                        + " 127.0.0.1\nallow_anonymous true\nset_tcp_nodelay true\nmax_queued_messages 0\n"
                        + String.join("\n", settings)
                        + "\n");
        process =
                new ProcessBuilder(TestTools.require("mosquitto"), "-c", config.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("mosquitto.log").toFile())
                        .start();
        try {
            Conditions.awaitValue(
                            "Mosquitto in " + home,
                            Duration.ofMinutes(1),
                            () -> new RawMqttClient(port, 4))
                    .close();
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    public int port() {
        return port;
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
