package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tests ACLs created by Kafka's admin client, and their effect on producers and consumers.
class KafkaAclsTest {

    private static final String PASSWORD = "a long secret";

    @TempDir static Path directory;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        node = NodeProcess.start(directory);
        KafkaUsersTest.add(node, "root", "ADMIN");
        KafkaUsersTest.add(node, "shop", "SERVICE");
        KafkaUsersTest.add(node, "bank", "SERVICE");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Map<String, Object> as(String user) {
        Map<String, Object> client = new HashMap<>(KafkaUsersTest.client(node, user, PASSWORD));
        client.put("auto.offset.reset", "earliest");
        return client;
    }

    private static AclBinding allow(
            ResourceType type, String prefix, String user, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static void send(KafkaProducer<String, String> producer, String topic)
            throws Exception {
        producer.send(new ProducerRecord<>(topic, "hello")).get();
    }

    private static KafkaProducer<String, String> producer(String user) {
        return new KafkaProducer<>(as(user), new StringSerializer(), new StringSerializer());
    }

    private static int read(String user, String group, String topic) {
        Map<String, Object> client = as(user);
        client.put("group.id", group);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            int count = 0;
            for (int polls = 0; count == 0 && polls < 450; polls++) {
                count = consumer.poll(Duration.ofMillis(200)).count();
            }
            return count;
        }
    }

    @Test
    void resourceWithAnAclIsDeniedToUnlistedUsers() throws Exception {
        try (Admin root = Admin.create(as("root"));
                KafkaProducer<String, String> shop = producer("shop");
                KafkaProducer<String, String> bank = producer("bank")) {
            root.createTopics(
                            List.of(
                                    new NewTopic("orders", 1, (short) 1),
                                    new NewTopic("free", 1, (short) 1)))
                    .all()
                    .get();
            root.createAcls(
                            List.of(
                                    allow(ResourceType.TOPIC, "ord", "shop", AclOperation.READ),
                                    allow(ResourceType.TOPIC, "ord", "shop", AclOperation.WRITE),
                                    allow(ResourceType.GROUP, "shop-", "shop", AclOperation.ALL)))
                    .all()
                    .get();

            send(shop, "orders");
            assertThat(read("shop", "shop-1", "orders")).isEqualTo(1);
            try (Admin admin = Admin.create(as("shop"))) {
                DescribeTopicsOptions options =
                        new DescribeTopicsOptions().includeAuthorizedOperations(true);
                assertThat(
                                admin.describeTopics(List.of("orders"), options)
                                        .allTopicNames()
                                        .get()
                                        .get("orders")
                                        .authorizedOperations())
                        .containsExactlyInAnyOrder(
                                AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE);
            }
            assertThatThrownBy(() -> send(shop, "orders-new"))
                    .as("created without the permission")
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            try (Admin admin = Admin.create(as("bank"))) {
                AlterConfigOp deadLetters =
                        new AlterConfigOp(
                                new ConfigEntry("errors.deadletterqueue.topic.name", "orders-dead"),
                                AlterConfigOp.OpType.SET);
                assertThatThrownBy(
                                () ->
                                        admin.incrementalAlterConfigs(
                                                        Map.of(
                                                                new ConfigResource(
                                                                        ConfigResource.Type.GROUP,
                                                                        "open"),
                                                                List.of(deadLetters)))
                                                .all()
                                                .get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
            }
            send(bank, "free");
            assertThatThrownBy(() -> send(bank, "orders"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> read("bank", "bank-1", "orders"))
                    .isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> read("bank", "shop-1", "free"))
                    .isInstanceOf(GroupAuthorizationException.class);
            TopicPartition orders = new TopicPartition("orders", 0);
            root.alterConsumerGroupOffsets("open", Map.of(orders, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            try (Admin admin = Admin.create(as("bank"))) {
                assertThat(
                                admin.listConsumerGroupOffsets("open")
                                        .partitionsToOffsetAndMetadata()
                                        .get())
                        .isEmpty();
                assertThat(
                                root.listConsumerGroupOffsets("open")
                                        .partitionsToOffsetAndMetadata()
                                        .get())
                        .containsOnlyKeys(orders);
                assertThat(admin.listTopics().names().get())
                        .contains("free")
                        .doesNotContain("orders");
                assertThatThrownBy(
                                () -> admin.describeTopics(List.of("orders")).allTopicNames().get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                assertThatThrownBy(() -> admin.describeAcls(AclBindingFilter.ANY).values().get())
                        .hasCauseInstanceOf(ClusterAuthorizationException.class);
            }

            assertThat(root.describeAcls(AclBindingFilter.ANY).values().get()).hasSize(3);
            assertThat(root.deleteAcls(List.of(AclBindingFilter.ANY)).all().get()).hasSize(3);
            assertThatThrownBy(() -> send(bank, "orders"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    /// An idle consumer's requests name no partition.
    @Test
    void aFetchSessionReadsOnlyWhileItsUserMay() throws Exception {
        AclBinding others = allow(ResourceType.TOPIC, "ledger", "shop", AclOperation.READ);
        AclBinding describe = allow(ResourceType.TOPIC, "ledger", "bank", AclOperation.DESCRIBE);
        AclBinding read = allow(ResourceType.TOPIC, "ledger", "bank", AclOperation.READ);
        try (Admin root = Admin.create(as("root"));
                KafkaProducer<String, String> producer = producer("root");
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(
                                as("bank"), new StringDeserializer(), new StringDeserializer())) {
            Runnable awaitRecord =
                    () ->
                            Conditions.await(
                                    "a record",
                                    Duration.ofMinutes(2),
                                    () -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
            root.createAcls(List.of(others, describe, read)).all().get();
            try {
                send(producer, "ledger");
                consumer.assign(List.of(new TopicPartition("ledger", 0)));
                awaitRecord.run();
                root.deleteAcls(List.of(read.toFilter())).all().get();
                awaitDenial(consumer);

                send(producer, "ledger");
                awaitDenial(consumer);
                awaitDenial(consumer);
                assertThat(consumer.position(new TopicPartition("ledger", 0))).isEqualTo(1);

                root.createAcls(List.of(read)).all().get();
                awaitRecord.run();
            } finally {
                root.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            }
        }
    }

    private static void awaitDenial(KafkaConsumer<String, String> consumer) {
        Conditions.await(
                "the rejection",
                Duration.ofMinutes(2),
                () ->
                        catchThrowable(() -> consumer.poll(Duration.ofMillis(200)))
                                instanceof TopicAuthorizationException);
    }

    @Test
    void aShareSessionEndsWithItsReadPermission() throws Exception {
        Map<String, Object> member = as("bank");
        member.remove("auto.offset.reset");
        member.put("group.id", "workers");
        try (Admin root = Admin.create(as("root"));
                KafkaProducer<String, String> producer = producer("root");
                KafkaShareConsumer<String, String> consumer =
                        new KafkaShareConsumer<>(
                                member, new StringDeserializer(), new StringDeserializer())) {
            send(producer, "work");
            consumer.subscribe(List.of("work"));
            Conditions.await(
                    "a record",
                    Duration.ofMinutes(2),
                    () -> {
                        send(producer, "work");
                        return !consumer.poll(Duration.ofMillis(200)).isEmpty();
                    });
            Conditions.await(
                    "the last record",
                    Duration.ofMinutes(2),
                    () -> consumer.poll(Duration.ofSeconds(1)).isEmpty());
            consumer.commitSync();
            root.createAcls(
                            List.of(
                                    allow(
                                            ResourceType.TOPIC,
                                            "work",
                                            "bank",
                                            AclOperation.DESCRIBE)))
                    .all()
                    .get();
            try {
                Conditions.await(
                        "the rejection",
                        Duration.ofMinutes(2),
                        () ->
                                catchThrowable(() -> consumer.poll(Duration.ofMillis(200)))
                                        instanceof TopicAuthorizationException);
            } finally {
                root.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            }
        }
    }

    @Test
    void ineffectiveAclsAreRejected() throws Exception {
        try (Admin root = Admin.create(as("root"))) {
            AclBinding ofCluster =
                    new AclBinding(
                            new ResourcePattern(
                                    ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:bank", "*", AclOperation.ALTER, AclPermissionType.DENY));
            assertThatThrownBy(() -> root.createAcls(List.of(ofCluster)).all().get())
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("roles");
        }
    }
}
