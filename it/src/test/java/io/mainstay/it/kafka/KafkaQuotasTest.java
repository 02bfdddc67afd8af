package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tests quotas set by Kafka's admin client, and the throttling of clients.
class KafkaQuotasTest {

    private static final int RATE = 100_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static TestNode node;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static ClientQuotaEntity of(@Nullable String user, @Nullable String client) {
        Map<String, @Nullable String> parts = new HashMap<>();
        if (user != null) {
            parts.put(ClientQuotaEntity.USER, user);
        }
        parts.put(ClientQuotaEntity.CLIENT_ID, client);
        return new ClientQuotaEntity(parts);
    }

    private static void set(
            Admin admin, ClientQuotaEntity whose, String key, @Nullable Double value)
            throws Exception {
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(whose, List.of(new Op(key, value)))))
                .all()
                .get();
    }

    /// Returns the longest throttle time that a client received, in milliseconds.
    static double maxThrottleMs(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.entrySet().stream()
                .filter(each -> each.getKey().name().equals(name))
                .mapToDouble(each -> (Double) each.getValue().metricValue())
                .max()
                .orElseThrow();
    }

    @Test
    void producerOverItsQuotaIsThrottled() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            set(admin, of(null, "greedy"), "producer_byte_rate", (double) RATE);

            sendUntilThrottled("greedy");
            assertThat(send("modest", 12)).isZero();
        }
    }

    /// A burst of ten seconds' quota is allowed, and sending below the quota causes no throttling.
    private static void sendUntilThrottled(String client) {
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(node, "client.id", client)) {
            Conditions.await(
                    "a pause for " + client,
                    TIMEOUT,
                    () -> {
                        producer.send(new ProducerRecord<>("sent", "x".repeat(RATE))).get();
                        return maxThrottleMs(producer.metrics(), "produce-throttle-time-max") > 500;
                    });
        }
    }

    private static double send(String client, int records) throws Exception {
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(node, "client.id", client)) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>("sent", "x".repeat(RATE))).get();
            }
            return maxThrottleMs(producer.metrics(), "produce-throttle-time-max");
        }
    }

    @Test
    void consumerOverItsQuotaIsThrottledAndGetsAllRecords() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node));
                KafkaProducer<String, String> producer = KafkaClientsTest.producer(node);
                KafkaConsumer<String, String> consumer =
                        KafkaClientsTest.consumer(node, "client.id", "reader")) {
            for (int i = 0; i < 12; i++) {
                producer.send(new ProducerRecord<>("read", "x".repeat(RATE))).get();
            }
            set(admin, of("ANONYMOUS", null), "consumer_byte_rate", (double) RATE);
            consumer.assign(List.of(new TopicPartition("read", 0)));
            int found = 0;
            for (int polls = 0; found < 12 && polls < 300; polls++) {
                found += consumer.poll(Duration.ofMillis(200)).count();
            }
            assertThat(found).isEqualTo(12);
            // Reading below the quota causes no throttling, so keep rereading the topic.
            Conditions.await(
                    "a pause for the reader",
                    TIMEOUT,
                    () -> {
                        if (consumer.poll(Duration.ofMillis(200)).isEmpty()) {
                            consumer.seekToBeginning(consumer.assignment());
                        }
                        return maxThrottleMs(consumer.metrics(), "fetch-throttle-time-max") > 500;
                    });
            set(admin, of("ANONYMOUS", null), "consumer_byte_rate", null);
        }
    }

    @Test
    void adminListsAndRemovesQuotas() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            ClientQuotaEntity others = of("ann", null);
            set(admin, others, "request_percentage", 12.5);
            set(admin, of("ann", "app"), "request_percentage", 50.0);
            ClientQuotaFilter ofAnn =
                    ClientQuotaFilter.contains(
                            List.of(
                                    ClientQuotaFilterComponent.ofEntity(
                                            ClientQuotaEntity.USER, "ann")));

            assertThat(admin.describeClientQuotas(ofAnn).entities().get())
                    .hasSize(2)
                    .containsEntry(others, Map.of("request_percentage", 12.5));

            set(admin, others, "request_percentage", null);
            set(admin, of("ann", "app"), "request_percentage", null);
            assertThat(admin.describeClientQuotas(ofAnn).entities().get()).isEmpty();
            assertThatThrownBy(() -> set(admin, others, "controller_mutation_rate", 1.0))
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("producer_byte_rate");
        }
    }
}
