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

/// An application that knows all nodes and may lose its own: RabbitMQ's client for Java recovers its connections, and it publishes again what was not confirmed when one broke.
final class RecoveringApplication implements AutoCloseable {

    private static final int MAX_UNCONFIRMED = 50;
    private static final int PREFETCH = 100;
    private static final int RECOVER_MS = 200;
    private static final int PACE_MS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final String queue;
    private final List<Address> addresses = new ArrayList<>();
    private final Connection publishing;
    private final Connection consuming;
    private final Channel channel;

    /// By the number of the channel that they are confirmed under.
    private final ConcurrentSkipListMap<Long, Long> unconfirmed = new ConcurrentSkipListMap<>();

    /// Not published, as the connection broke before. Of the publisher.
    private final List<Long> deferred = new ArrayList<>();

    private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();

    /// Published a second time, so that nobody can mark them.
    private final Set<Long> republished = ConcurrentHashMap.newKeySet();

    private final Set<Long> seen = ConcurrentHashMap.newKeySet();

    /// Came without a mark. What waited in the client when its connection broke may reach us after its second delivery.
    private final Set<Long> firstDeliveries = ConcurrentHashMap.newKeySet();

    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger recoveries = new AtomicInteger();
    private final Thread publisher;
    private volatile boolean stopped;
    private volatile boolean recovering;
    private long last = -1;

    RecoveringApplication(List<NodeProcess> nodes, String queue) throws Exception {
        this.queue = queue;
        nodes.forEach(node -> addresses.add(new Address("127.0.0.1", node.amqpPort())));
        publishing = connect();
        ((Recoverable) publishing).addRecoveryListener(new Recoveries());
        channel = publishing.createChannel();
        channel.queueDeclare(queue, true, false, false, null);
        channel.confirmSelect();
        channel.addConfirmListener(
                (tag, multiple) -> {
                    var answered =
                            multiple ? unconfirmed.headMap(tag, true) : unconfirmed.subMap(tag, true, tag, true);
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
                Thread.sleep(PACE_MS);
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
                // It is open and unconfirmed, and goes again after the recovery.
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    /// Numbers of the channel begin anew with its recovery: until what is open was taken out, none of the new ones is given.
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
                        // It comes again.
                    }
                };
        its.basicConsume(queue, false, came, tag -> violations.add("the consumer was cancelled"));
    }

    private synchronized void onDelivery(long number, boolean redelivered) {
        if (!redelivered && !firstDeliveries.add(number) && !republished.contains(number)) {
            violations.add("message %d comes again and is not marked".formatted(number));
        }
        // Marked ones were with a consumer whose end was noticed after the next one had begun.
        if (seen.add(number) && !redelivered && !republished.contains(number)) {
            if (number < last) {
                violations.add("message %d comes after %d".formatted(number, last));
            }
            last = number;
        }
    }

    /// Messages that were confirmed by now.
    long confirms() {
        return confirmed.size();
    }

    /// Messages that came by now.
    long arrivals() {
        return seen.size();
    }

    /// Publishes no more, and checks that everything came.
    String stopAndVerify() throws InterruptedException {
        stopped = true;
        publisher.join(TIMEOUT);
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
