package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.Connection;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs an in-memory Apache Qpid Broker-J in its own process. It needs an older Java, because
/// `Subject.getSubject` no longer works since Java 24.
final class ReferenceQpid implements AutoCloseable {

    private static final Path JARS = Path.of("target", "qpid");

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final BrokerEndpoint peer;
    private final JavaProcess process;

    private ReferenceQpid(BrokerEndpoint peer, JavaProcess process) {
        this.peer = peer;
        this.process = process;
    }

    static boolean isAvailable() {
        return Files.isDirectory(JARS);
    }

    static ReferenceQpid start(Path home) throws IOException {
        Path java = Path.of(TestTools.require("java-17"));
        int port = ReservedPorts.reserve();
        Files.createDirectories(home);
        Path sources = Path.of("src", "test", "resources", "qpid");
        JavaProcess process =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "Qpid Broker-J",
                                java,
                                List.of("-Xmx256m", "-XX:+UseSerialGC"),
                                JARS.resolve("*").toString(),
                                // The launcher compiles this source file.
                                sources.resolve("QpidPeer.java").toString(),
                                List.of(
                                        Integer.toString(port),
                                        sources.resolve("config.json").toString(),
                                        home.toString()),
                                home.resolve("log")));
        ReferenceQpid started = new ReferenceQpid(BrokerEndpoint.on(port, ""), process);
        try {
            Conditions.await("Qpid Broker-J", START_TIMEOUT, started::isReady);
            return started;
        } catch (AssertionError late) {
            started.close();
            throw new IllegalStateException(process.log(), late);
        }
    }

    private boolean isReady() {
        try (Connection connection = peer.factory().newConnection()) {
            return connection.isOpen();
        } catch (Exception notYet) {
            return false;
        }
    }

    BrokerEndpoint peer() {
        return peer;
    }

    @Override
    public void close() {
        process.close();
    }
}
