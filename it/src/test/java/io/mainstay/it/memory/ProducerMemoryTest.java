package io.mainstay.it.memory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// An application that leaks Kafka producers, and administrators who fill the store of ACLs.
@LongTest
@Tag("memory-limits")
class ProducerMemoryTest {
    private static final String STATE = "memory.state-bytes=2MiB";

    /// A store is found full up to 100 ms late. The producers of that time must fit in the memory that it leaves for the other stores, which is below 100 KB here.
    private static final int PARTITIONS = 20;

    private static final int MAX_TRIES = 10_000;

    @TempDir Path home;

    private static Map<String, Object> settings(NodeProcess node) {
        return new HashMap<>(
                Map.of("bootstrap.servers", node.address() + ":" + node.port("kafka")));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void sendToAll(KafkaProducer<String, String> producer) throws Exception {
        var sent =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(i -> producer.send(new ProducerRecord<>("orders", i, "k", "v")))
                        .toList();
        for (var each : sent) {
            each.get();
        }
    }

    private static void sendWithNewProducer(NodeProcess node) throws Exception {
        try (var producer = producer(settings(node))) {
            sendToAll(producer);
        }
    }

    private static void initTransactions(NodeProcess node, String id) {
        Map<String, Object> settings = settings(node);
        settings.put("transactional.id", id);
        try (var producer = producer(settings)) {
            producer.initTransactions();
        }
    }

    @Test
    void aFullStoreRejectsOnlyNewProducersUntilIdleOnesExpire() throws Exception {
        try (NodeProcess node = NodeProcess.start(home, STATE);
                Admin admin = Admin.create(settings(node));
                var known = producer(settings(node))) {
            admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 1))).all().get();
            sendToAll(known);
            initTransactions(node, "known");

            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < MAX_TRIES; i++) {
                                    sendWithNewProducer(node);
                                }
                            })
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("kafka.producer-id-expiration-ms");
            assertThatThrownBy(() -> initTransactions(node, "new")).hasMessageContaining("policy");

            sendToAll(known);
            initTransactions(node, "known");
            admin.createTopics(List.of(new NewTopic("later", 1, (short) 1))).all().get();
            new FullStores().assertOthersWork(node);
            node.kill();
        }
        try (NodeProcess node =
                NodeProcess.start(home, STATE, "kafka.producer-id-expiration-ms=1000")) {
            Conditions.await(
                    "the expiry",
                    FullStores.TIMEOUT,
                    () -> FullStores.bytes(node, "state.usedBytes") < 500_000);
            initTransactions(node, "new");
            sendWithNewProducer(node);
        }
    }

    private static AclBinding acl(int number) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.TOPIC, StoreSamples.text(number, 1_000), PatternType.LITERAL),
                new AccessControlEntry(
                        "User:app", "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    @Test
    void aFullStoreRejectsOnlyNewAcls() throws Exception {
        try (NodeProcess node = NodeProcess.start(home, STATE);
                Admin admin = Admin.create(settings(node))) {
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < MAX_TRIES; i++) {
                                    admin.createAcls(List.of(acl(i))).all().get();
                                }
                            })
                    .hasMessageContaining("memory.state-bytes");

            admin.createAcls(List.of(acl(0))).all().get();
            new FullStores().assertOthersWork(node);
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            admin.createAcls(List.of(acl(MAX_TRIES))).all().get();
        }
    }
}
