package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs stock clients that catch no error: a producer writes numbers to `in`, a transactional
/// processor copies them to `out` and aborts every fifth transaction, and a consumer group and a
/// share group read them.
final class ExactlyOncePipeline implements AutoCloseable {
    static final int PARTITIONS = 8;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final String bootstrap;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();

    /// Limits the records that are written but not yet read from `out`.
    private final Semaphore window = new Semaphore(4 * PARTITIONS);

    private final AtomicInteger produced = new AtomicInteger();
    private final AtomicInteger copied = new AtomicInteger();
    private final Set<String> shared = ConcurrentHashMap.newKeySet();
    private volatile boolean producing = true;
    private volatile boolean consuming = true;

    ExactlyOncePipeline(String bootstrap) {
        this.bootstrap = bootstrap;
        for (Callable<Void> client :
                List.<Callable<Void>>of(this::produce, this::process, this::verify, this::share)) {
            clients.add(threads.submit(client));
        }
    }

    static Map<String, Object> config(String bootstrap, String... pairs) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        for (String part : List.of("key", "value")) {
            config.put(part + ".serializer", StringSerializer.class);
            config.put(part + ".deserializer", StringDeserializer.class);
        }
        for (String pair : pairs) {
            config.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return config;
    }

    private KafkaConsumer<String, String> consumer(String group, String protocol, String topic) {
        var consumer =
                new KafkaConsumer<String, String>(
                        config(
                                bootstrap,
                                "group.id=" + group,
                                "group.protocol=" + protocol,
                                "enable.auto.commit=false",
                                "auto.offset.reset=earliest",
                                "isolation.level=read_committed"));
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private Void produce() throws Exception {
        try (var producer = new KafkaProducer<String, String>(config(bootstrap, "linger.ms=20"))) {
            while (producing) {
                if (window.tryAcquire(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
                    int number = produced.get();
                    var stored =
                            producer.send(
                                            new ProducerRecord<>(
                                                    "in", number % PARTITIONS, null, "" + number))
                                    .get();
                    assertThat(stored.offset()).isEqualTo(number / PARTITIONS);
                    produced.incrementAndGet();
                }
            }
        }
        return null;
    }

    private Void process() {
        try (var consumer = consumer("processor", "classic", "in");
                var producer =
                        new KafkaProducer<String, String>(
                                config(bootstrap, "transactional.id=processor"))) {
            producer.initTransactions();
            int transactions = 0;
            while (consuming) {
                var records = consumer.poll(POLL);
                if (records.isEmpty()) {
                    continue;
                }
                producer.beginTransaction();
                for (var record : records) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            "out", record.partition(), null, record.value()));
                    producer.flush();
                }
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                if (++transactions % 5 != 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                    consumer.committed(consumer.assignment())
                            .forEach(
                                    (partition, offset) ->
                                            consumer.seek(
                                                    partition,
                                                    offset == null ? 0 : offset.offset()));
                }
            }
        }
        return null;
    }

    private Void verify() {
        int[] counts = new int[PARTITIONS];
        try (var consumer = consumer("verifier", "consumer", "out")) {
            while (consuming) {
                for (var record : consumer.poll(POLL)) {
                    int partition = record.partition();
                    assertThat(record.value())
                            .isEqualTo("" + (counts[partition]++ * PARTITIONS + partition));
                    copied.incrementAndGet();
                    window.release();
                }
                consumer.commitSync();
            }
        }
        return null;
    }

    private Void share() {
        try (var member =
                new KafkaShareConsumer<String, String>(config(bootstrap, "group.id=sharers"))) {
            member.subscribe(List.of("in"));
            while (consuming) {
                member.poll(POLL).forEach(record -> shared.add(record.value()));
            }
        }
        return null;
    }

    /// Returns the number of acknowledged records in `in`.
    int produced() {
        return produced.get();
    }

    /// Waits until every partition has passed new records through all clients.
    void awaitProgress() throws Exception {
        awaitConsumed(produced.get() + 5 * PARTITIONS);
    }

    private void awaitConsumed(int records) throws Exception {
        Conditions.await(
                records + " copied records", TIMEOUT, () -> hasFailed() || copied.get() >= records);
        Conditions.await(
                records + " shared records",
                TIMEOUT,
                () -> hasFailed() || shared.size() >= records);
        for (Future<?> client : clients) {
            if (client.isDone()) {
                client.get();
            }
        }
    }

    private boolean hasFailed() {
        return clients.stream().anyMatch(client -> client.state() == Future.State.FAILED);
    }

    /// Stops the clients after every record has arrived exactly once.
    void drain() throws Exception {
        producing = false;
        clients.getFirst().get();
        awaitConsumed(produced.get());
        consuming = false;
        for (Future<?> client : clients) {
            client.get();
        }
        assertThat(copied).hasValue(produced.get());
    }

    @Override
    public void close() {
        producing = false;
        consuming = false;
        threads.shutdownNow();
    }
}
