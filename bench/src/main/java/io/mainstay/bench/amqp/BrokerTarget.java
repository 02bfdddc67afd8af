package io.mainstay.bench.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// A broker under measurement with one type of its queues.
final class BrokerTarget {

    /// The name of [NullBroker].
    static final String FLOOR = "null broker";

    /// The one that ours is measured by.
    static final String CLASSIC = "RabbitMQ classic";

    private final String name;
    private final BrokerProcess server;
    private final String queueType;

    /// @param queueType as `x-queue-type` says it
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

    /// Deletes what a load left behind, so that the next one begins with empty queues.
    void deleteQueues(List<String> queues) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(server.port());
        // To delete a long queue takes some brokers a while.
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
