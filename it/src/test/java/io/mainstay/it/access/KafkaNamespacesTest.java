package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.common.QualifiedName;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Stock clients in the namespaces `default`, `team-a` and `team-b` use the same names on one node.
/// Each namespace has a SERVICE user of the same name.
@Timeout(600)
class KafkaNamespacesTest {

    private static final List<String> TEAMS = List.of("default", "team-a", "team-b");
    private static final Duration POLL = Duration.ofMillis(50);

    @TempDir static Path directory;
    private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new SecuredNode(directory, Map.of());
        for (String team : TEAMS) {
            createUser(team, "SERVICE", team);
        }
        createUser("viewer", "VIEWER", "team-a");
        createUser("operator", "OPERATOR", "team-a");
        node.asRoot(
                "http",
                "PUT",
                "/api/v1/users/admin-of-a",
                "{'role':'ADMIN','home':'team-a','password':'%s'}".formatted(PASSWORD));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void createUser(String name, String role, String home) throws Exception {
        node.asRoot(
                "http",
                "PUT",
                "/api/v1/users/" + name,
                "{'role':'%s','namespaces':['%s'],'home':'%s','password':'%s'}"
                        .formatted(role, home, home, PASSWORD));
    }

    /// Creates the topic if necessary, and appends a record whose value is the user's name.
    private static void produce(String user, String topic) throws Exception {
        try (Admin admin = node.kafkaAdmin(user);
                KafkaProducer<String, String> producer = node.producer(user)) {
            if (!admin.listTopics().names().get().contains(topic)) {
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            }
            producer.send(new ProducerRecord<>(topic, user)).get();
        }
    }

    private static List<ConsumerRecord<String, String>> next(
            Supplier<ConsumerRecords<String, String>> poll) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Conditions.await(
                "a record",
                DEADLINE,
                () -> {
                    poll.get().forEach(records::add);
                    return !records.isEmpty();
                });
        return records;
    }

    private static List<String> values(KafkaConsumer<String, String> consumer) {
        return next(() -> consumer.poll(POLL)).stream().map(ConsumerRecord::value).toList();
    }

    private static List<String> consume(String user, String group, String topic, String protocol) {
        try (KafkaConsumer<String, String> consumer =
                node.consumer(user, "group.id", group, "group.protocol", protocol)) {
            consumer.subscribe(List.of(topic));
            List<String> values = values(consumer);
            consumer.commitSync();
            return values;
        }
    }

    private static long committed(String user, String group, String topic) throws Exception {
        try (Admin admin = node.kafkaAdmin(user)) {
            var offsets =
                    admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
            assertThat(offsets).containsOnlyKeys(new TopicPartition(topic, 0));
            return offsets.values().iterator().next().offset();
        }
    }

    private static String api(String user, String method, String path, String json, int status)
            throws Exception {
        TestHttp.Response response = node.http(user, "http", method, "/api/v1" + path, json);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        if (!path.contains("%01")) {
            assertThat(response.body()).doesNotContain("\\u0001");
        }
        return response.body();
    }

    @Test
    void topicsGroupsAndOffsetsStayApartAcrossARestart() throws Exception {
        for (int i = 0; i < TEAMS.size(); i++) {
            String team = TEAMS.get(i);
            produce(team, "orders");
            assertThat(consume(team, "billing", "orders", "classic")).containsExactly(team);
            try (Admin admin = node.kafkaAdmin(team)) {
                admin.alterConsumerGroupOffsets(
                                "position",
                                Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(i)))
                        .all()
                        .get();
            }
        }
        produce("team-b", "orders");

        node.close();
        node = new SecuredNode(directory, Map.of());

        for (int i = 0; i < TEAMS.size(); i++) {
            assertThat(committed(TEAMS.get(i), "position", "orders")).isEqualTo(i);
        }
        // A group can change its protocol, for which the coordinator reads its subscriptions.
        assertThat(consume("team-b", "billing", "orders", "consumer")).containsExactly("team-b");
        assertThat(committed("team-b", "billing", "orders")).isEqualTo(2);
        try (Admin admin = node.kafkaAdmin("team-b")) {
            admin.deleteConsumerGroups(List.of("billing")).all().get();
            admin.deleteTopics(List.of("orders")).all().get();
        }
        assertThat(committed("team-a", "billing", "orders")).isEqualTo(1);
        assertThat(committed("default", "billing", "orders")).isEqualTo(1);
    }

    @Test
    void anotherNamespaceIsNotFoundByIdListPatternOrStoredName() throws Exception {
        produce("team-a", "sales-of-a");
        produce("team-b", "sales-of-b");
        produce("default", "sales-of-default");
        consume("team-a", "group-of-a", "sales-of-a", "consumer");
        try (KafkaConsumer<String, String> consumer =
                node.consumer("team-b", "group.id", "sales", "group.protocol", "consumer")) {
            consumer.subscribe(new SubscriptionPattern(".*sales-.*"));
            assertThat(values(consumer)).containsExactly("team-b");
            assertThat(consumer.assignment()).containsExactly(new TopicPartition("sales-of-b", 0));
        }
        Uuid id;
        try (Admin admin = node.kafkaAdmin("team-a")) {
            id =
                    admin.describeTopics(List.of("sales-of-a"))
                            .allTopicNames()
                            .get()
                            .get("sales-of-a")
                            .topicId();
        }
        for (String other : List.of("default", "team-b")) {
            try (Admin admin = node.kafkaAdmin(other)) {
                TopicCollection byId = TopicCollection.ofTopicIds(List.of(id));
                assertThatThrownBy(() -> admin.describeTopics(byId).allTopicIds().get())
                        .hasCauseInstanceOf(UnknownTopicIdException.class);
                assertThatThrownBy(() -> admin.deleteTopics(byId).all().get())
                        .hasCauseInstanceOf(UnknownTopicIdException.class);
                assertThatThrownBy(
                                () ->
                                        admin.deleteTopics(
                                                        List.of(
                                                                QualifiedName.of(
                                                                        "team-a", "sales-of-a")))
                                                .all()
                                                .get())
                        .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
                assertThatThrownBy(
                                () ->
                                        admin.deleteConsumerGroups(
                                                        List.of(
                                                                QualifiedName.of(
                                                                        "team-a", "group-of-a")))
                                                .all()
                                                .get())
                        .hasCauseInstanceOf(InvalidGroupIdException.class);
                assertThatThrownBy(
                                () ->
                                        admin.fenceProducers(
                                                        List.of(
                                                                QualifiedName.of(
                                                                        "team-a", "writer")))
                                                .all()
                                                .get())
                        .hasCauseInstanceOf(InvalidRequestException.class);
                assertThat(admin.listTopics().names().get())
                        .contains("sales-of-" + other.replace("team-", ""))
                        .noneMatch(name -> name.contains("of-a"));
                assertThat(admin.listGroups().all().get().toString()).doesNotContain("of-a");
                assertThat(admin.describeLogDirs(List.of(1)).allDescriptions().get().toString())
                        .contains("sales-of-")
                        .doesNotContain("of-a");
            }
        }
    }

    @Test
    void producersWithOneTransactionalIdDoNotFenceEachOther() throws Exception {
        TopicPartition partition = new TopicPartition("payments", 0);
        Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
        try {
            for (String team : TEAMS) {
                produce(team, "payments");
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                node.kafkaSettings(team, "transactional.id", "payer"),
                                new StringSerializer(),
                                new StringSerializer());
                producers.put(team, producer);
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "paid")).get();
                try (KafkaConsumer<String, String> input =
                        node.consumer(team, "group.id", "payers")) {
                    producer.sendOffsetsToTransaction(
                            Map.of(partition, new OffsetAndMetadata(TEAMS.indexOf(team))),
                            input.groupMetadata());
                }
            }
            try (Admin admin = node.kafkaAdmin("team-a")) {
                assertThat(admin.listTransactions().all().get())
                        .extracting(TransactionListing::transactionalId)
                        .containsExactly("payer");
                assertThat(
                                admin.describeTransactions(List.of("payer"))
                                        .description("payer")
                                        .get()
                                        .topicPartitions())
                        .contains(partition);
            }
            producers.values().forEach(KafkaProducer::commitTransaction);
        } finally {
            producers.values().forEach(KafkaProducer::close);
        }
        for (String team : TEAMS) {
            assertThat(committed(team, "payers", "payments")).isEqualTo(TEAMS.indexOf(team));
        }
    }

    @Test
    @LongTest
    void aShareGroupHasItsSettingsAndDeadLettersInItsNamespace() throws Exception {
        produce("team-a", "work");
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
        try (Admin admin = node.kafkaAdmin("team-a");
                Admin other = node.kafkaAdmin("default")) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    group,
                                    List.of(
                                            set("share.auto.offset.reset", "earliest"),
                                            set("errors.deadletterqueue.topic.name", "dead"))))
                    .all()
                    .get();
            assertThat(
                            other.describeConfigs(List.of(group))
                                    .all()
                                    .get()
                                    .get(group)
                                    .get("share.auto.offset.reset")
                                    .value())
                    .isEqualTo("latest");
            try (KafkaShareConsumer<String, String> worker =
                    new KafkaShareConsumer<>(
                            node.kafkaSettings(
                                    "team-a",
                                    "group.id",
                                    "workers",
                                    "share.acknowledgement.mode",
                                    "explicit"),
                            new StringDeserializer(),
                            new StringDeserializer())) {
                worker.subscribe(List.of("work"));
                worker.acknowledge(
                        next(() -> worker.poll(POLL)).getFirst(), AcknowledgeType.REJECT);
                worker.commitSync();
            }
            try (KafkaConsumer<String, String> consumer =
                    node.consumer("team-a", "allow.auto.create.topics", "false")) {
                consumer.assign(List.of(new TopicPartition("dead", 0)));
                assertThat(
                                next(() -> consumer.poll(POLL))
                                        .getFirst()
                                        .headers()
                                        .lastHeader("__dlq.errors.group")
                                        .value())
                        .asString(UTF_8)
                        .isEqualTo("workers");
            }
            assertThat(other.listTopics().names().get()).doesNotContain("dead");
        }
        try (KafkaShareConsumer<String, String> viewer =
                new KafkaShareConsumer<>(
                        node.kafkaSettings("viewer", "group.id", "workers"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            viewer.subscribe(List.of("work"));
            assertThatThrownBy(() -> viewer.poll(DEADLINE))
                    .isInstanceOf(GroupAuthorizationException.class);
        }
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private static void allowRead(String user, ResourceType type, String name) throws Exception {
        try (Admin admin = node.kafkaAdmin("admin-of-a")) {
            AclBinding acl =
                    new AclBinding(
                            new ResourcePattern(type, name, PatternType.PREFIXED),
                            new AccessControlEntry(
                                    "User:" + user,
                                    "*",
                                    AclOperation.READ,
                                    AclPermissionType.ALLOW));
            admin.createAcls(List.of(acl)).all().get();
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).contains(acl);
        }
    }

    @Test
    void anAclAppliesOnlyInItsNamespace() throws Exception {
        produce("team-a", "payroll");
        allowRead("someone", ResourceType.TOPIC, "payroll");
        try (KafkaProducer<String, String> producer = node.producer("team-a");
                Admin root = node.kafkaAdmin(ROOT)) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("payroll", "x")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(root.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
        }
        api("operator", "GET", "/messaging/topics/payroll/partitions/0/records", "", 403);
        produce("default", "payroll");
    }

    private static void assertViewerIsDenied(String group, String protocol) {
        try (KafkaConsumer<String, String> consumer =
                node.consumer("viewer", "group.id", group, "group.protocol", protocol)) {
            consumer.subscribe(List.of("clicks"));
            assertThatThrownBy(() -> consumer.poll(DEADLINE))
                    .isInstanceOf(GroupAuthorizationException.class);
        }
    }

    @Test
    void aViewerConsumesOnlyInItsOwnGroupsOrWithAnAcl() throws Exception {
        produce("team-a", "clicks");
        consume("team-a", "counters", "clicks", "classic");
        assertThat(consume("viewer", "dashboard", "clicks", "classic")).hasSize(1);
        produce("team-a", "clicks");
        assertViewerIsDenied("counters", "classic");
        assertViewerIsDenied("counters", "consumer");

        assertThat(committed("team-a", "counters", "clicks")).isEqualTo(1);
        assertThat(consume("viewer", "dashboard", "clicks", "consumer")).hasSize(1);

        // An application takes over a group whose name a viewer used first.
        produce("team-a", "clicks");
        consume("team-a", "dashboard", "clicks", "consumer");
        assertViewerIsDenied("dashboard", "consumer");

        allowRead("viewer", ResourceType.GROUP, "counters");
        assertThat(consume("viewer", "counters", "clicks", "classic")).isNotEmpty();
    }

    @Test
    void theAdminApiShowsTheSelectedNamespace() throws Exception {
        api("operator", "PUT", "/messaging/topics/audit", "{'partitions':2}", 200);
        produce("team-a", "audit");
        consume("team-a", "auditors", "audit", "consumer");
        assertThat(api(ROOT, "GET", "/messaging/topics", "", 200)).doesNotContain("audit");
        assertThat(api(ROOT, "GET", "/messaging/topics?namespace=team-a", "", 200))
                .contains("\"audit\"");
        assertThat(api("viewer", "GET", "/messaging/groups", "", 200)).contains("\"auditors\"");
        api("operator", "PUT", "/messaging/groups/auditors/topics/audit", "{'to':'earliest'}", 200);
        api(ROOT, "GET", "/messaging/groups/auditors?namespace=team-b", "", 404);
        api(ROOT, "DELETE", "/messaging/groups/%01team-a%01auditors", "", 400);
        api(ROOT, "PUT", "/messaging/topics/%01team-a%01planted", "{}", 400);
        api(ROOT, "GET", "/messaging/topics?namespace=missing", "", 400);
        api("operator", "GET", "/messaging/topics?namespace=default", "", 403);
        api("operator", "GET", "/messaging/groups?namespace=default", "", 403);
        api("operator", "DELETE", "/messaging/groups/auditors", "", 200);
        try (Admin admin = node.kafkaAdmin("operator")) {
            assertThatThrownBy(
                            () ->
                                    admin.electLeaders(
                                                    ElectionType.PREFERRED,
                                                    Set.of(new TopicPartition("audit", 0)))
                                            .partitions()
                                            .get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void aVirtualHostExposesTheTopicsOfItsNamespace() throws Exception {
        Map<String, Object> stream = Map.of("x-queue-type", "stream", "x-topic", "events");
        for (String vhost : List.of("%2F", "team-a", "default", "no-namespace")) {
            node.asRoot("rabbitmq", "PUT", "/api/vhosts/" + vhost, "{}");
            node.asRoot(
                    "rabbitmq",
                    "PUT",
                    "/api/permissions/" + vhost + "/team-a",
                    "{'configure':'.*','write':'.*','read':'.*'}");
        }
        try (Connection connection = node.amqp("team-a", "team-a");
                KafkaConsumer<String, String> consumer = node.consumer("team-a")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("events", true, false, false, stream);
            channel.confirmSelect();
            channel.basicPublish("", "events", null, "over AMQP".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(DEADLINE.toMillis());
            consumer.assign(List.of(new TopicPartition("events", 0)));
            assertThat(values(consumer)).containsExactly("over AMQP");
        }
        assertThat(api("operator", "GET", "/messaging/topics/events", "", 200)).contains("events");
        assertThat(api(ROOT, "GET", "/messaging/queues/events/messages?vhost=team-a", "", 200))
                .contains("over AMQP");
        try (Connection connection = node.amqp(ROOT, "/")) {
            connection.createChannel().queueDeclare("events", true, false, false, stream);
        }
        try (Connection connection = node.amqp("team-a", "/")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("events", true, false, false, stream);
            channel.confirmSelect();
            channel.basicPublish("", "events", null, new byte[1]);
            assertThatThrownBy(() -> channel.waitForConfirmsOrDie(DEADLINE.toMillis()))
                    .hasMessageContaining("reply-code=403");
        }
        api("operator", "POST", "/messaging/publish?vhost=%2F", "{'routingKey':'events'}", 403);
        api(ROOT, "GET", "/messaging/topics/events", "", 404);
        for (String vhost : List.of("default", "no-namespace")) {
            try (Connection connection = node.amqp(ROOT, vhost)) {
                assertThatThrownBy(
                                () ->
                                        connection
                                                .createChannel()
                                                .queueDeclare("events", true, false, false, stream))
                        .rootCause()
                        .hasMessageContaining("reply-code=406");
            }
        }
    }

    @Test
    void quotasLimitEveryWayToCreateAndDataPreventsDeletion() throws Exception {
        createUser("small", "SERVICE", "small");
        api(
                ROOT,
                "PUT",
                "/namespaces/small",
                "{'quotas':{'topics':2,'partitions':3,'consumer-groups':1}}",
                200);
        TopicPartition partition = new TopicPartition("one", 0);
        try (Admin admin = node.kafkaAdmin("small")) {
            produce("small", "one");
            consume("small", "first", "one", "classic");
            Map<String, KafkaFuture<Void>> created =
                    admin.createTopics(
                                    List.of(
                                            new NewTopic("two", 1, (short) 1),
                                            new NewTopic("three", 1, (short) 1)))
                            .values();
            created.get("two").get();
            assertThatThrownBy(() -> created.get("three").get())
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("'small' is limited to 2 topics");
            admin.createPartitions(Map.of("two", NewPartitions.increaseTo(2))).all().get();
            assertThatThrownBy(
                            () ->
                                    admin.createPartitions(
                                                    Map.of("two", NewPartitions.increaseTo(3)))
                                            .all()
                                            .get())
                    .hasMessageContaining("3 partitions");
            try (KafkaConsumer<String, String> consumer =
                    node.consumer("small", "group.id", "second", "group.protocol", "consumer")) {
                assertThatThrownBy(() -> consumer.partitionsFor("automatic"))
                        .hasRootCauseInstanceOf(PolicyViolationException.class);
                consumer.subscribe(List.of("one"));
                assertThatThrownBy(() -> consumer.poll(DEADLINE))
                        .hasStackTraceContaining("1 consumer-groups");
            }
            Map<TopicPartition, OffsetAndMetadata> offsets =
                    Map.of(partition, new OffsetAndMetadata(0));
            assertThatThrownBy(() -> admin.alterConsumerGroupOffsets("second", offsets).all().get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
            admin.alterConsumerGroupOffsets("first", offsets).all().get();
        }
        api(ROOT, "PUT", "/messaging/topics/three?namespace=small", "{}", 409);
        api(
                ROOT,
                "PUT",
                "/messaging/groups/second/topics/one?namespace=small",
                "{'to':'latest'}",
                409);

        node.deleteUser("small");
        assertThat(api(ROOT, "DELETE", "/namespaces/small", "", 409))
                .contains("consumer-groups: 1", "partitions: 3", "topics: 2");
        for (String resource : List.of("groups/first", "topics/one", "topics/two")) {
            api(ROOT, "DELETE", "/messaging/" + resource + "?namespace=small", "", 200);
        }
        api(ROOT, "DELETE", "/namespaces/small", "", 200);
    }

    @Test
    void aConnectionDoesNotContinueInAnotherNamespace() throws Exception {
        createUser("mover", "SERVICE", "team-a");
        try (Admin admin = node.kafkaAdmin("mover")) {
            admin.listTopics().names().get();
            createUser("mover", "SERVICE", "team-b");
            admin.listTopics().names().get();
            assertThat(admin.metrics().entrySet())
                    .filteredOn(metric -> metric.getKey().name().equals("connection-close-total"))
                    .anySatisfy(
                            metric ->
                                    assertThat((Double) metric.getValue().metricValue())
                                            .isPositive());
        }
    }
}
