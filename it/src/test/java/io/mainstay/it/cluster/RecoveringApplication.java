package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.Recoverable;
import com.rabbitmq.client.RecoveryListener;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// An application that is configured with all nodes and may lose the one it uses. RabbitMQ's Java
/// client recovers its connections, and the application republishes the messages that were
/// unconfirmed at the time.
public final class RecoveringApplication implements AutoCloseable {

    private static final int MAX_UNCONFIRMED = 50;
    private static final int PREFETCH = 100;
    private static final int RECOVER_MS = 200;
    private static final int PACE_MS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final String queue;
    private final Duration interval;
    private final List<Address> addresses = new ArrayList<>();
    private final Connection publishing;
    private final Connection consuming;
    private final Channel channel;

    /// Message numbers by the channel's publish sequence number.
    private final ConcurrentSkipListMap<Long, Long> unconfirmed = new ConcurrentSkipListMap<>();

    /// Messages not yet published because the connection was broken. Confined to the publisher
    /// thread.
    private final List<Long> deferred = new ArrayList<>();

    private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();

    /// Messages published a second time. The broker cannot flag these duplicates as redelivered.
    private final Set<Long> republished = ConcurrentHashMap.newKeySet();

    private final Set<Long> seen = ConcurrentHashMap.newKeySet();

    /// Messages that arrived without the redelivered flag. A delivery buffered in the client when
    /// its connection broke may arrive after its own redelivery.
    private final Set<Long> firstDeliveries = ConcurrentHashMap.newKeySet();

    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger recoveries = new AtomicInteger();
    private final Thread publisher;
    private volatile boolean stopped;
    private volatile boolean recovering;
    private long last = -1;

    RecoveringApplication(List<NodeProcess> nodes, String queue) throws Exception {
        this(nodes, queue, Duration.ofMillis(PACE_MS));
    }

    public RecoveringApplication(List<NodeProcess> nodes, String queue, Duration interval)
            throws Exception {
        this.queue = queue;
        this.interval = interval;
        nodes.forEach(node -> addresses.add(new Address("127.0.0.1", node.amqpPort())));
        publishing = connect();
        ((Recoverable) publishing).addRecoveryListener(new Recoveries());
        channel = publishing.createChannel();
        channel.queueDeclare(queue, true, false, false, null);
        channel.confirmSelect();
        channel.addConfirmListener(
                (tag, multiple) -> {
                    var answered =
                            multiple
                                    ? unconfirmed.headMap(tag, true)
                                    : unconfirmed.subMap(tag, true, tag, true);
                    confirmed.addAll(answered.values());
                    answered.clear();
                },
                (tag, multiple) -> violations.add("a message is refused"));
        consuming = connect();
        consume();
        publisher = Thread.ofPlatform().name("application").start(this::publish);
    }

    private Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setNetworkRecoveryInterval(RECOVER_MS);
        factory.setRequestedHeartbeat(5);
        return factory.newConnection(addresses);
    }

    private final class Recoveries implements RecoveryListener {
        @Override
        public void handleRecoveryStarted(Recoverable recoverable) {
            synchronized (unconfirmed) {
                recovering = true;
            }
        }

        @Override
        public void handleRecovery(Recoverable recoverable) {
            recoveries.incrementAndGet();
            recovering = false;
        }
    }

    private void publish() {
        long next = 0;
        int known = 0;
        while (!stopped || !unconfirmed.isEmpty() || !deferred.isEmpty()) {
            try {
                Thread.sleep(interval);
                int now = recoveries.get();
                if (recovering) {
                    continue;
                }
                if (now != known) {
                    known = now;
                    List<Long> again = new ArrayList<>(unconfirmed.values());
                    unconfirmed.clear();
                    republished.addAll(again);
                    again.addAll(deferred);
                    deferred.clear();
                    for (long number : again) {
                        send(number);
                    }
                } else if (!stopped && channel.isOpen() && unconfirmed.size() < MAX_UNCONFIRMED) {
                    send(next++);
                }
            } catch (IOException | AlreadyClosedException broken) {
                // The message stays unconfirmed and is republished after the recovery.
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    /// Publish sequence numbers restart when the channel recovers. No new one is used until the old
    /// unconfirmed entries have been removed.
    private void send(long number) throws IOException {
        synchronized (unconfirmed) {
            if (recovering) {
                deferred.add(number);
                return;
            }
            unconfirmed.put(channel.getNextPublishSeqNo(), number);
            byte[] body = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
            channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
        }
    }

    private void consume() throws IOException {
        Channel its = consuming.createChannel();
        its.basicQos(PREFETCH);
        DeliverCallback came =
                (tag, delivery) -> {
                    onDelivery(
                            ByteBuffer.wrap(delivery.getBody()).getLong(),
                            delivery.getEnvelope().isRedeliver());
                    try {
                        its.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    } catch (AlreadyClosedException broken) {
                        // The message is redelivered.
                    }
                };
        its.basicConsume(queue, false, came, tag -> violations.add("the consumer was cancelled"));
    }

    private synchronized void onDelivery(long number, boolean redelivered) {
        if (!redelivered && !firstDeliveries.add(number) && !republished.contains(number)) {
            violations.add("message %d comes again and is not marked".formatted(number));
        }
        // Redeliveries may be out of order: the broker may notice a lost consumer only after its
        // successor has started.
        if (seen.add(number) && !redelivered && !republished.contains(number)) {
            if (number < last) {
                violations.add("message %d comes after %d".formatted(number, last));
            }
            last = number;
        }
    }

    /// Returns the number of messages confirmed so far.
    public long confirms() {
        return confirmed.size();
    }

    /// Returns the number of messages received so far.
    public long arrivals() {
        return seen.size();
    }

    /// Stops publishing, and waits for the pending confirms.
    public void stop() throws InterruptedException {
        stopped = true;
        publisher.join(TIMEOUT);
    }

    /// Stops publishing and checks that every confirmed message was received.
    public String stopAndVerify() throws InterruptedException {
        stop();
        Conditions.await(
                "confirmed messages of " + queue,
                TIMEOUT,
                () -> seen.containsAll(confirmed) || !violations.isEmpty());
        assertThat(violations).as(queue).isEmpty();
        assertThat(unconfirmed).as("unconfirmed").isEmpty();
        Set<Long> missing = new TreeSet<>(confirmed);
        missing.removeAll(seen);
        assertThat(missing).as("confirmed and lost").isEmpty();
        return "%d messages confirmed over %d recoveries"
                .formatted(confirmed.size(), recoveries.get());
    }

    @Override
    public void close() {
        stopped = true;
        publisher.interrupt();
        publishing.abort(1_000);
        consuming.abort(1_000);
    }
}
