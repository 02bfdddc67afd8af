package io.mainstay.bench.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// A publisher that sends on a fixed schedule regardless of the broker's speed, and a consumer.
/// Latency is measured from the scheduled send time, which avoids coordinated omission.
final class FixedRateAmqpLoad {

    private static final String QUEUE = "paced";
    private static final long TIMEOUT_SECONDS = 30;

    private final BrokerTarget target;
    private final int size;
    private final int perSecond;
    private final int prefetch;

    FixedRateAmqpLoad(BrokerTarget target, int size, int perSecond, int prefetch) {
        this.target = target;
        this.size = size;
        this.perSecond = perSecond;
        this.prefetch = prefetch;
    }

    /// @param delivered publish-to-delivery latency in microseconds
    /// @param confirmed publish-to-confirm latency in microseconds
    /// @param spikes the latency spikes as reported by [LatencySpikeTracker]
    record Latencies(
            Histogram delivered,
            Histogram confirmed,
            double cpuSeconds,
            long messages,
            String spikes) {

        static Latencies sum(List<Latencies> all) {
            Histogram delivered = new Histogram(3);
            Histogram confirmed = new Histogram(3);
            double cpu = 0;
            long messages = 0;
            for (Latencies round : all) {
                delivered.add(round.delivered);
                confirmed.add(round.confirmed);
                cpu += round.cpuSeconds;
                messages += round.messages;
            }
            String spikes = all.stream().map(Latencies::spikes).collect(Collectors.joining("\n  "));
            return new Latencies(delivered, confirmed, cpu, messages, spikes);
        }

        double cpuPerMillion() {
            return cpuSeconds * 1e6 / messages;
        }
    }

    static String formatPercentiles(Histogram micros) {
        return "%.1f/%.1f/%.1f/%.1f"
                .formatted(
                        micros.getValueAtPercentile(50) / 1e3,
                        micros.getValueAtPercentile(99) / 1e3,
                        micros.getValueAtPercentile(99.9) / 1e3,
                        micros.getMaxValue() / 1e3);
    }

    Latencies run(int seconds) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(target.uri());
        Histogram delivered = new SynchronizedHistogram(3);
        Histogram confirmed = new SynchronizedHistogram(3);
        LatencySpikeTracker spikes = new LatencySpikeTracker(Instant.now(), System.nanoTime());
        ConcurrentSkipListMap<Long, Long> unconfirmed = new ConcurrentSkipListMap<>();
        try (Connection publisherConnection = factory.newConnection();
                Connection consumerConnection = factory.newConnection()) {
            Channel publisher = publisherConnection.createChannel();
            publisher.queueDeclare(
                    QUEUE, true, false, false, Map.of("x-queue-type", target.queueType()));
            publisher.confirmSelect();
            publisher.addConfirmListener(
                    (tag, multiple) -> {
                        long now = System.nanoTime();
                        var settled =
                                multiple
                                        ? unconfirmed.headMap(tag, true)
                                        : unconfirmed.subMap(tag, true, tag, true);
                        settled.values()
                                .forEach(sent -> confirmed.recordValue((now - sent) / 1_000));
                        settled.clear();
                    },
                    (tag, multiple) -> System.out.println("Broker nacked a message"));
            Channel consumer = consumerConnection.createChannel();
            consumer.basicQos(prefetch);
            consumer.basicConsume(
                    QUEUE,
                    false,
                    (tag, message) -> {
                        long sent = ByteBuffer.wrap(message.getBody()).getLong();
                        long micros = (System.nanoTime() - sent) / 1_000;
                        delivered.recordValue(micros);
                        spikes.onDelivery(sent, micros);
                        consumer.basicAck(message.getEnvelope().getDeliveryTag(), false);
                    },
                    tag -> {});
            double cpuBefore = target.server().cpuSeconds();
            long messages = publish(publisher, unconfirmed, seconds);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (delivered.getTotalCount() < messages && System.nanoTime() < deadline) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            double cpu = target.server().cpuSeconds() - cpuBefore;
            if (delivered.getTotalCount() < messages) {
                throw new IllegalStateException(
                        "%s delivered only %,d of %,d messages before the timeout"
                                .formatted(target.name(), delivered.getTotalCount(), messages));
            }
            publisher.queueDelete(QUEUE);
            return new Latencies(delivered, confirmed, cpu, messages, spikes.describe());
        }
    }

    private long publish(
            Channel channel, ConcurrentSkipListMap<Long, Long> unconfirmed, int seconds)
            throws Exception {
        BasicProperties persistent = new BasicProperties.Builder().deliveryMode(2).build();
        long messages = (long) perSecond * seconds;
        long startNanos = System.nanoTime();
        for (long i = 0; i < messages; i++) {
            long due = startNanos + i * 1_000_000_000L / perSecond;
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            byte[] body = new byte[size];
            ByteBuffer.wrap(body).putLong(due);
            unconfirmed.put(channel.getNextPublishSeqNo(), due);
            channel.basicPublish("", QUEUE, persistent, body);
        }
        return messages;
    }
}
