package io.mainstay.bench.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// A broker under test, with the queue type to use on it.
final class BrokerTarget {

    /// The target name of [NullBroker].
    static final String FLOOR = "null broker";

    /// The name of the reference target for Mainstay's latency goal.
    static final String CLASSIC = "RabbitMQ classic";

    private final String name;
    private final BrokerProcess server;
    private final String queueType;

    /// @param queueType the `x-queue-type` value
    BrokerTarget(String name, BrokerProcess server, String queueType) {
        this.name = name;
        this.server = server;
        this.queueType = queueType;
    }

    boolean isMainstay() {
        return server instanceof MainstayBrokerProcess;
    }

    String name() {
        return name;
    }

    BrokerProcess server() {
        return server;
    }

    String queueType() {
        return queueType;
    }

    String uri() {
        return "amqp://guest:guest@127.0.0.1:" + server.port() + "/%2f";
    }

    /// Deletes the queues of a finished load, so that the next load starts with empty queues.
    void deleteQueues(List<String> queues) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(server.port());
        // Some brokers take a long time to delete a long queue.
        factory.setChannelRpcTimeout(300_000);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            for (String queue : queues) {
                channel.queueDelete(queue);
            }
            channel.close();
        }
    }
}
