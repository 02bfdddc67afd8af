package io.mainstay.bench.everyday;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Confirmed, persistent messages through one quorum queue per publisher. A queue's consumer is
/// connected to the next server, and acks each message.
final class QueueWorkload implements Workload {
    private static final int PREFETCH = 250;

    private final List<Connection> connections = new ArrayList<>();
    private final List<Channel> publishers = new ArrayList<>();
    private final DeliveryChecker checker;

    QueueWorkload(List<Integer> ports, DeliveryChecker checker) throws Exception {
        this.checker = checker;
        for (int client = 0; client < CLIENTS; client++) {
            Channel publisher = openChannel(ports.get(client));
            publisher.queueDeclare(
                    queue(client), true, false, false, Map.of("x-queue-type", "quorum"));
            publisher.confirmSelect();
            publishers.add(publisher);
        }
        for (int client = 0; client < CLIENTS; client++) {
            Channel consumer = openChannel(ports.get((client + 1) % CLIENTS));
            consumer.basicQos(PREFETCH);
            consumer.basicConsume(
                    queue(client),
                    (_, delivery) -> {
                        checker.onDelivery(delivery.getBody());
                        consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    },
                    _ -> {});
        }
    }

    private static String queue(int client) {
        return "everyday-" + client;
    }

    private Channel openChannel(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(HOST);
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false);
        connections.add(factory.newConnection());
        return connections.getLast().createChannel();
    }

    @Override
    public List<Operation> operations() {
        return List.of(new Operation("queue publish", 90, (client, _) -> publish(client)));
    }

    private void publish(int client) throws Exception {
        Channel publisher = publishers.get(client);
        publisher.basicPublish(
                "",
                queue(client),
                MessageProperties.MINIMAL_PERSISTENT_BASIC,
                checker.nextMessage(client));
        publisher.waitForConfirmsOrDie(TIMEOUT_MS);
    }

    @Override
    public void verify() throws Exception {
        checker.awaitAll();
    }

    @Override
    public void close() {
        connections.forEach(connection -> connection.abort(TIMEOUT_MS));
    }
}
