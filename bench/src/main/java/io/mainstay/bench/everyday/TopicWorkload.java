package io.mainstay.bench.everyday;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Idempotent producers with `acks=all` and one replicated partition each, and a consumer group of
/// one member that commits automatically.
final class TopicWorkload implements Workload {
    private static final String TOPIC = "everyday";

    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread poller;
    private final DeliveryChecker checker;

    TopicWorkload(List<Integer> ports, DeliveryChecker checker) throws Exception {
        this.checker = checker;
        List<String> servers = ports.stream().map(port -> HOST + ":" + port).toList();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            Workload.await(
                    () -> admin.describeCluster().nodes().get().size() == ports.size(),
                    "A broker did not join the cluster");
            admin.createTopics(List.of(new NewTopic(TOPIC, CLIENTS, (short) ports.size())))
                    .all()
                    .get();
        }
        for (int client = 0; client < CLIENTS; client++) {
            // A producer that waits for each response has nothing to batch.
            producers.add(
                    new KafkaProducer<>(
                            Map.of("bootstrap.servers", servers, "linger.ms", 0),
                            new ByteArraySerializer(),
                            new ByteArraySerializer()));
        }
        consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                servers,
                                "group.id",
                                TOPIC,
                                "auto.offset.reset",
                                "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        poller = Thread.ofPlatform().name("topic-consumer").start(this::consume);
    }

    private void consume() {
        try (consumer) {
            consumer.subscribe(List.of(TOPIC));
            while (true) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> checker.onDelivery(record.value()));
            }
        } catch (WakeupException _) {
            // The workload is closing.
        }
    }

    @Override
    public List<Operation> operations() {
        return List.of(new Operation("topic produce", 90, (client, _) -> produce(client)));
    }

    private void produce(int client) throws Exception {
        producers
                .get(client)
                .send(new ProducerRecord<>(TOPIC, client, null, checker.nextMessage(client)))
                .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void verify() throws Exception {
        checker.awaitAll();
    }

    @Override
    public void close() throws InterruptedException {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        consumer.wakeup();
        poller.join();
    }
}
