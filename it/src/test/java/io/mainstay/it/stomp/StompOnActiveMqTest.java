package io.mainstay.it.stomp;

import io.mainstay.platform.sim.LongTest;

import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Shows that the shared cases describe ActiveMQ's behaviour.
@LongTest
class StompOnActiveMqTest extends ActiveMqDialectCases {
    private static BrokerService broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new BrokerService();
        broker.setDataDirectoryFile(directory.toFile());
        broker.setPersistent(false);
        broker.setUseJmx(false);
        broker.setUseShutdownHook(false);
        broker.addConnector("stomp://127.0.0.1:0");
        broker.start();
    }

    @AfterAll
    static void stop() throws Exception {
        broker.stop();
    }

    @Override
    int port() throws Exception {
        return broker.getTransportConnectors().getFirst().getConnectUri().getPort();
    }
}
