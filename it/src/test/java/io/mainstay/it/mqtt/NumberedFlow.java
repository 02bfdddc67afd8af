package io.mainstay.it.mqtt;

import static io.mainstay.testkit.RawMqttClient.PUBACK;
import static io.mainstay.testkit.RawMqttClient.PUBCOMP;
import static io.mainstay.testkit.RawMqttClient.PUBLISH;
import static io.mainstay.testkit.RawMqttClient.PUBREC;
import static io.mainstay.testkit.RawMqttClient.PUBREL;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Sends numbers from one publisher to one subscriber, or to the members of a shared subscription. All follow MQTT's rules for resending, and drop their connections after a random number of packets.
final class NumberedFlow implements AutoCloseable {
    private static final int WINDOW = 10;
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private interface Role {
        void run(RawMqttClient client, int packets) throws IOException;
    }

    private final String topic;
    private final int qos;
    private final int members;
    private final int maxPackets;
    private final List<Integer> ports;
    private final List<Integer> received = Collections.synchronizedList(new ArrayList<>());
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /// The publisher's incomplete numbers, and whether each has had its PUBREC.
    private final Map<Integer, Boolean> inFlight = new ConcurrentSkipListMap<>();

    private final AtomicInteger sent = new AtomicInteger();
    private volatile int limit = Integer.MAX_VALUE;
    private volatile boolean closed;

    NumberedFlow(String topic, int qos, int members, int maxPackets, List<Integer> ports)
            throws IOException {
        this.topic = topic;
        this.qos = qos;
        this.members = members;
        this.maxPackets = maxPackets;
        this.ports = ports;
        for (int i = 0; i < members; i++) {
            Set<Integer> unreleased = new HashSet<>();
            start(
                    topic + i,
                    members > 1 ? "$share/g/" + topic : topic,
                    (client, packets) -> receive(client, packets, unreleased));
        }
        start(topic, "unused", this::publish);
    }

    private void start(String clientId, String filter, Role role) throws IOException {
        try (var first = new RawMqttClient(ports.getFirst(), 5)) {
            assertThat(first.resume(clientId)).isEqualTo(MqttCases.NEW);
            assertThat(first.subscribe(filter, qos)).isEqualTo("SUBACK 0" + qos);
        }
        threads.add(
                Thread.startVirtualThread(
                        () -> {
                            Random random = new Random(clientId.hashCode());
                            while (!closed) {
                                try (var client =
                                        new RawMqttClient(
                                                ports.get(random.nextInt(ports.size())), 5)) {
                                    String ack = client.resume(clientId);
                                    if (ack.equals(MqttCases.PRESENT)) {
                                        role.run(client, 1 + random.nextInt(maxPackets));
                                    } else if (ack.equals(MqttCases.NEW)) {
                                        violations.add(clientId + " has lost its session");
                                    }
                                } catch (IOException nodeIsDown) {
                                    LockSupport.parkNanos(20_000_000);
                                }
                            }
                        }));
    }

    /// Reuses packet ids soon.
    private static int idOf(int number) {
        return 1 + number % (2 * WINDOW);
    }

    private void publish(RawMqttClient client, int packets) throws IOException {
        for (var entry : inFlight.entrySet()) {
            if (entry.getValue()) {
                client.ack(PUBREL, idOf(entry.getKey()));
            } else {
                client.sendPublish(topic, "" + entry.getKey(), 8 | qos << 1, idOf(entry.getKey()));
            }
        }
        for (int i = 0; i < packets; i++) {
            while (inFlight.size() < WINDOW && sent.get() < limit) {
                inFlight.put(sent.get(), false);
                int number = sent.getAndIncrement();
                client.sendPublish(topic, "" + number, qos << 1, idOf(number));
            }
            var packet = client.read();
            switch (packet.type()) {
                case PUBREC -> {
                    inFlight.replaceAll(
                            (number, isReceived) -> isReceived || idOf(number) == packet.id());
                    client.ack(PUBREL, packet.id());
                }
                case PUBACK, PUBCOMP ->
                        inFlight.keySet().removeIf(number -> idOf(number) == packet.id());
                default -> {
                    return;
                }
            }
        }
    }

    private void receive(RawMqttClient client, int packets, Set<Integer> unreleased)
            throws IOException {
        for (int i = 0; i < 4 * packets; i++) {
            var packet = client.read();
            switch (packet.type()) {
                case PUBLISH -> {
                    if (qos == 1 || unreleased.add(packet.id())) {
                        received.add(Integer.valueOf(packet.text().split(" ")[2]));
                    }
                    client.ack(qos == 1 ? PUBACK : PUBREC, packet.id());
                }
                case PUBREL -> {
                    unreleased.remove(packet.id());
                    client.ack(PUBCOMP, packet.id());
                }
                default -> {
                    return;
                }
            }
        }
    }

    private Set<Integer> distinct() {
        return new LinkedHashSet<>(new ArrayList<>(received));
    }

    /// Waits until messages arrive that are published from now on.
    void awaitProgress() {
        int target = sent.get() + 10 * WINDOW;
        Conditions.await("progress of " + topic, DEADLINE, () -> received.contains(target));
    }

    /// Stops publishing, checks what has arrived, and returns the number of messages.
    int verify() {
        limit = sent.get() + 10 * WINDOW;
        Conditions.await(
                "all messages of " + topic,
                DEADLINE,
                () -> sent.get() >= limit && inFlight.isEmpty() && distinct().size() == sent.get());
        assertThat(violations).isEmpty();
        if (qos == 2) {
            assertThat(received.size()).as("deliveries of " + topic).isEqualTo(sent.get());
        }
        if (members == 1) {
            assertThat(List.copyOf(distinct())).as(topic).isSorted();
        }
        return sent.get();
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(Thread::interrupt);
    }
}
