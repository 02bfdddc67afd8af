package io.mainstay.it.cluster;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// A queue with one confirming publisher and one consumer, each connected to its own node. Checks
/// that faults on other nodes are invisible to them: every message is confirmed and delivered in
/// order, and every redelivery is flagged.
///
/// Both clients can move to another node, as restarted applications would.
final class CheckedQueue implements AutoCloseable {

    private static final int MAX_UNCONFIRMED = 500;
    private static final int PREFETCH = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    final String name;

    /// Descriptions of the violations seen so far.
    final List<String> violations = new CopyOnWriteArrayList<>();

    final AtomicLong confirmed = new AtomicLong();
    final AtomicLong redeliveries = new AtomicLong();

    /// The time of the last confirm, and the longest gap between confirms since [#longestPause] was
    /// last called.
    private volatile long confirmNanos = System.nanoTime();

    private volatile long longestNanos;

    private int publishPort;
    private int consumePort;
    private Connection publishing;
    private Connection consuming;

    /// Held while the publisher moves to another node.
    private final Object publisherLock = new Object();

    private Channel channel;

    /// The channel whose deliveries count.
    private @Nullable Channel consumer;

    private final Semaphore permits = new Semaphore(MAX_UNCONFIRMED);
    private final ConcurrentSkipListMap<Long, Long> unconfirmed = new ConcurrentSkipListMap<>();
    private final Thread publisher;
    private volatile boolean stopped;
    private volatile long sent;

    /// The highest message number received.
    private volatile long highestReceived = -1;

    /// @param perSecond the publish rate in messages per second
    CheckedQueue(String name, int publishPort, int consumePort, int perSecond) throws Exception {
        this.name = name;
        this.publishPort = publishPort;
        this.consumePort = consumePort;
        this.publishing = connect(publishPort);
        this.consuming = connect(consumePort);
        try (Channel declaring = publishing.createChannel()) {
            declaring.queueDeclare(name, true, false, false, null);
        }
        consume(consuming);
        this.channel = openConfirmChannel(publishing);
        this.publisher = Thread.ofPlatform().start(() -> publish(perSecond));
    }

    private Connection connect(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        // A node that has just started may be short of CPU.
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        // A lost connection must show as a violation.
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        connection.addShutdownListener(
                reason -> {
                    if (!stopped && !reason.isInitiatedByApplication()) {
                        violations.add("a connection has ended: " + reason.getMessage());
                    }
                });
        return connection;
    }

    // --- publishing ------------------------------------------------------------------------------

    private Channel openConfirmChannel(Connection connection) throws IOException {
        Channel fresh = connection.createChannel();
        fresh.addConfirmListener(this::onConfirm, this::onNack);
        fresh.confirmSelect();
        return fresh;
    }

    /// Moves the publisher and the consumer away from the node with the port `node`.
    ///
    /// @param elsewhere the port of another node
    void moveAwayFrom(int node, int elsewhere) throws Exception {
        if (publishPort == node) {
            synchronized (publisherLock) {
                Conditions.await(
                        "confirms of " + name,
                        TIMEOUT,
                        () -> unconfirmed.isEmpty() || !violations.isEmpty());
                publishing.close();
                publishing = connect(elsewhere);
                channel = openConfirmChannel(publishing);
                publishPort = elsewhere;
            }
        }
        if (consumePort == node) {
            setConsumerChannel(null);
            consuming.close();
            consuming = connect(elsewhere);
            consume(consuming);
            consumePort = elsewhere;
        }
    }

    private void publish(int perSecond) {
        try {
            long begin = System.nanoTime();
            long before = 0;
            while (!stopped) {
                long due = (System.nanoTime() - begin) * perSecond / 1_000_000_000;
                // Limit the burst after a pause.
                long now = Math.min(due - before, MAX_UNCONFIRMED);
                before = due;
                for (; now > 0 && !stopped; now--) {
                    permits.acquire();
                    synchronized (publisherLock) {
                        unconfirmed.put(channel.getNextPublishSeqNo(), sent);
                        channel.basicPublish("", name, persistent(), body(sent));
                        sent++;
                    }
                }
                Thread.sleep(5);
            }
        } catch (IOException | InterruptedException | RuntimeException failed) {
            if (!stopped) {
                violations.add("publishing failed: " + failed);
            }
        }
    }

    private static BasicProperties persistent() {
        return MessageProperties.MINIMAL_PERSISTENT_BASIC;
    }

    private static byte[] body(long number) {
        return ByteBuffer.allocate(64).putLong(number).array();
    }

    private void onConfirm(long tag, boolean multiple) {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - confirmNanos);
        confirmNanos = now;
        var answered =
                multiple
                        ? unconfirmed.headMap(tag, true)
                        : unconfirmed.subMap(tag, true, tag, true);
        int count = answered.size();
        answered.clear();
        confirmed.addAndGet(count);
        permits.release(count);
    }

    private void onNack(long tag, boolean multiple) {
        violations.add("message %d is refused".formatted(unconfirmed.get(tag)));
    }

    /// Returns the longest time without a confirm since the last call.
    Duration longestPause() {
        long longest = Math.max(longestNanos, System.nanoTime() - confirmNanos);
        longestNanos = 0;
        return Duration.ofNanos(longest);
    }

    // --- consuming -------------------------------------------------------------------------------

    private void consume(Connection connection) throws IOException {
        Channel its = connection.createChannel();
        its.basicQos(PREFETCH);
        setConsumerChannel(its);
        its.basicConsume(
                name,
                false,
                new DefaultConsumer(its) {
                    @Override
                    public void handleDelivery(
                            String tag, Envelope envelope, BasicProperties properties, byte[] body)
                            throws IOException {
                        if (onDelivery(
                                its, ByteBuffer.wrap(body).getLong(), envelope.isRedeliver())) {
                            its.basicAck(envelope.getDeliveryTag(), false);
                        }
                    }

                    @Override
                    public void handleCancel(String tag) {
                        violations.add("the consumer was cancelled");
                    }
                });
    }

    /// @return whether to ack the message; false on a replaced consumer, whose messages are
    ///     redelivered elsewhere
    private synchronized boolean onDelivery(Channel at, long number, boolean redelivered) {
        if (at != consumer) {
            return false;
        }
        if (number <= highestReceived) {
            redeliveries.incrementAndGet();
            if (!redelivered) {
                violations.add("message %d comes again and is not marked".formatted(number));
            }
        } else {
            if (number != highestReceived + 1) {
                violations.add("message %d comes after %d".formatted(number, highestReceived));
            }
            highestReceived = number;
        }
        return true;
    }

    private synchronized void setConsumerChannel(@Nullable Channel its) {
        consumer = its;
    }

    /// Stops publishing, and waits until every message is confirmed and delivered.
    void stopAndDrain() throws Exception {
        stopped = true;
        publisher.join();
        Conditions.await(
                "confirms of " + name,
                TIMEOUT,
                () -> unconfirmed.isEmpty() || !violations.isEmpty());
        Conditions.await(
                "messages of " + name,
                TIMEOUT,
                () -> highestReceived == sent - 1 || !violations.isEmpty());
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        publishing.abort(1_000);
        consuming.abort(1_000);
    }
}
