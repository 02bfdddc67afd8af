package io.mainstay.junit;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// A node without users and data, on free ports of 127.0.0.1. Thread-safe.
///
/// The node exits and deletes its data when it is closed, or when this JVM ends in any way.
public final class MainstayNode implements AutoCloseable {

    private static final Pattern PORT_PLACEHOLDER = Pattern.compile("<([a-z-]+)>");

    /// Guarded by this class.
    private static @Nullable MainstayNode shared;

    private final ServerProcess process;

    private MainstayNode(ServerProcess process) {
        this.process = process;
    }

    /// Returns the node that all tests of this JVM share, and starts it on the first call.
    public static synchronized MainstayNode shared() {
        if (shared == null) {
            shared = start();
        }
        shared.process.requireAlive();
        return shared;
    }

    /// Starts a separate node, and returns when it is ready.
    ///
    /// @param settings `key=value` pairs, which override those in the class path resource `mainstay-test.yaml`
    /// @throws IllegalStateException if the node does not start; the message has the end of its log
    public static MainstayNode start(String... settings) {
        try {
            return new MainstayNode(ServerProcess.start(List.of(settings)));
        } catch (IOException e) {
            throw new IllegalStateException("Cannot start a Mainstay node: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while starting a Mainstay node", e);
        }
    }

    /// Returns the port of a listener, such as `amqp`, `kafka`, `redis` or `http`.
    public int port(String listener) {
        Integer port = process.ports().get(listener);
        if (port == null) {
            throw new IllegalArgumentException(
                    "The node has no listener '%s' (open: %s)"
                            .formatted(listener, String.join(", ", process.ports().keySet())));
        }
        return port;
    }

    /// Returns `127.0.0.1:PORT` for a listener.
    public String address(String listener) {
        return "127.0.0.1:" + port(listener);
    }

    /// Returns the Spring properties that connect the stock clients to this node, and
    /// `mainstay.test.LISTENER.port` for each listener.
    ///
    /// A disabled listener has port 0, so that its client does not reach the application's real server.
    public Map<String, String> properties() {
        Map<String, Integer> ports = process.ports();
        Map<String, String> properties = new TreeMap<>();
        ports.forEach(
                (listener, port) ->
                        properties.put("mainstay.test." + listener + ".port", port.toString()));
        Properties templates = templates();
        for (String key : templates.stringPropertyNames()) {
            properties.put(
                    key,
                    PORT_PLACEHOLDER
                            .matcher(templates.getProperty(key))
                            .replaceAll(found -> ports.getOrDefault(found.group(1), 0).toString()));
        }
        return properties;
    }

    private static Properties templates() {
        try (InputStream in = MainstayNode.class.getResourceAsStream("clients.properties")) {
            Properties templates = new Properties();
            templates.load(in);
            return templates;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the node's log file, which is deleted with its data.
    public Path log() {
        return process.log();
    }

    /// Stops a separate node, and waits for its exit. Has no effect on the shared node.
    @Override
    public void close() {
        synchronized (MainstayNode.class) {
            if (this == shared) {
                return;
            }
        }
        process.stop();
    }
}
