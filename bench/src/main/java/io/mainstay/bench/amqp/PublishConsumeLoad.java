package io.mainstay.bench.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Load on one queue: a publisher with a window of unconfirmed messages, and a consumer that acks
/// each message.
final class PublishConsumeLoad implements AutoCloseable {

    private static final int WINDOW = 100;
    private static final int BYTES = 1_024;
    private static final int TIMEOUT_SECONDS = 60;

    private final String queue;
    private final double perSecond;
    private final Connection publisherConnection;
    private final Connection consumerConnection;
    private final Semaphore permits = new Semaphore(WINDOW);
    private final ConcurrentSkipListSet<Long> unconfirmed = new ConcurrentSkipListSet<>();
    private final AtomicLong delivered = new AtomicLong();
    private long sent;
    private Thread publisher = new Thread();

    /// @param perSecond the publish rate; 0 for as fast as the window allows
    PublishConsumeLoad(String queue, int publisherPort, int consumerPort, double perSecond)
            throws Exception {
        this.queue = queue;
        this.perSecond = perSecond;
        this.publisherConnection = connect(publisherPort);
        this.consumerConnection = connect(consumerPort);
        try (Channel channel = publisherConnection.createChannel()) {
            channel.queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
        }
        Channel channel = consumerConnection.createChannel();
        channel.basicQos(WINDOW);
        channel.basicConsume(
                queue,
                false,
                (tag, message) -> {
                    channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                    delivered.incrementAndGet();
                },
                tag -> {});
    }

    private static Connection connect(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        return factory.newConnection();
    }

    /// @param endNanos the time at which publishing stops
    void start(long endNanos) {
        publisher = Thread.ofPlatform().start(() -> publish(endNanos));
    }

    private void publish(long endNanos) {
        try {
            Channel channel = publisherConnection.createChannel();
            channel.addConfirmListener(
                    (tag, multiple) -> {
                        var settled =
                                multiple
                                        ? unconfirmed.headSet(tag, true)
                                        : unconfirmed.subSet(tag, true, tag, true);
                        int count = settled.size();
                        settled.clear();
                        permits.release(count);
                    },
                    (tag, multiple) -> System.out.println("Broker nacked a message"));
            channel.confirmSelect();
            byte[] body = new byte[BYTES];
            long startNanos = System.nanoTime();
            while (System.nanoTime() < endNanos) {
                if (perSecond > 0) {
                    long due = startNanos + (long) (sent * 1e9 / perSecond);
                    LockSupport.parkNanos(Math.max(0, due - System.nanoTime()));
                }
                permits.acquire();
                unconfirmed.add(channel.getNextPublishSeqNo());
                channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
                sent++;
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("Publishing to " + queue + " failed", e);
        }
    }

    /// Waits until all messages are confirmed and delivered.
    ///
    /// @return the number of messages
    long awaitCompletion() throws IOException, InterruptedException {
        publisher.join();
        boolean confirmed = permits.tryAcquire(WINDOW, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (delivered.get() < sent && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
        if (!confirmed || delivered.get() < sent) {
            throw new IOException(
                    "Timed out waiting for confirms or deliveries on queue %s: %,d of %,d messages delivered"
                            .formatted(queue, delivered.get(), sent));
        }
        return sent;
    }

    @Override
    public void close() {
        try (Channel channel = publisherConnection.createChannel()) {
            channel.queueDelete(queue);
        } catch (Exception e) {
            System.out.println("Queue " + queue + " could not be deleted: " + e);
        }
        publisherConnection.abort();
        consumerConnection.abort();
    }
}
