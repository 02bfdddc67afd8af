package io.mainstay.it.jms;

import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;

import java.io.IOException;
import java.nio.file.Path;

/// An ActiveMQ broker in this JVM, which keeps its messages in memory.
final class EmbeddedActiveMq implements AutoCloseable {

    private final BrokerService broker = new BrokerService();
    private final String url;

    EmbeddedActiveMq(Path directory, BrokerPlugin... plugins) throws Exception {
        broker.setPlugins(plugins);
        broker.setDataDirectoryFile(directory.toFile());
        broker.setPersistent(false);
        broker.setUseJmx(false);
        broker.setUseShutdownHook(false);
        broker.setSchedulerSupport(true);
        var connector = broker.addConnector("tcp://127.0.0.1:0");
        broker.start();
        url = "tcp://127.0.0.1:" + connector.getConnectUri().getPort();
    }

    String url() {
        return url;
    }

    @Override
    public void close() throws IOException {
        try {
            broker.stop();
        } catch (Exception failure) {
            throw new IOException(failure);
        }
    }
}
