package io.mainstay.bench.amqp;

import org.apache.activemq.broker.BrokerService;

/// Runs an ActiveMQ broker with KahaDB's default settings. Arguments: the data directory and the connector's URI.
public final class ActiveMqLauncher {
    private ActiveMqLauncher() {}

    public static void main(String[] args) throws Exception {
        BrokerService broker = new BrokerService();
        broker.setDataDirectory(args[0]);
        broker.setUseJmx(false);
        broker.addConnector(args[1]);
        broker.start();
        broker.waitUntilStopped();
    }
}
