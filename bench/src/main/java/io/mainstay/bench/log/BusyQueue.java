package io.mainstay.bench.log;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Passes persistent messages through a durable queue, whose consumer keeps up.
final class BusyQueue {
    private static final String QUEUE = "bench-busy";
    private static final int MESSAGE_BYTES = 16 << 10;
    private static final int MAX_IN_FLIGHT = 200;

    private BusyQueue() {}

    /// Returns once that many bytes were published and consumed.
    static long pass(int port, long bytes) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        Semaphore window = new Semaphore(MAX_IN_FLIGHT);
        try (Connection connection = factory.newConnection()) {
            Channel consumer = connection.createChannel();
            consumer.queueDeclare(QUEUE, true, false, false, Map.of());
            consumer.basicConsume(
                    QUEUE,
                    false,
                    (_, delivery) -> {
                        consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                        window.release();
                    },
                    _ -> {});
            Channel publisher = connection.createChannel();
            byte[] body = new byte[MESSAGE_BYTES];
            for (long sent = 0; sent < bytes; sent += MESSAGE_BYTES) {
                acquire(window, 1);
                publisher.basicPublish("", QUEUE, MessageProperties.PERSISTENT_BASIC, body);
            }
            acquire(window, MAX_IN_FLIGHT);
        }
        return bytes;
    }

    private static void acquire(Semaphore window, int messages)
            throws IOException, InterruptedException {
        if (!window.tryAcquire(messages, 1, TimeUnit.MINUTES)) {
            throw new IOException("The queue delivered nothing for a minute");
        }
    }
}
