package io.mainstay.it.kafka;

import static io.mainstay.it.kafka.ExactlyOncePipeline.PARTITIONS;
import static io.mainstay.it.kafka.ExactlyOncePipeline.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Runs stock clients against a cluster that gains and loses nodes. Node 4 hosts no data group.
@LongTest
@Tag("cluster-members")
class KafkaScaleOutTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int EMPTY_NODE = 4;

    @TempDir Path directory;
    private TestCluster<EmbeddedNode> cluster;
    private Admin admin;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.embedded(directory, 3);
        cluster.join("cluster.replicas=false");
        cluster.awaitBalanced();
        admin = Admin.create(config(bootstrap()));
    }

    @AfterEach
    void stop() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void largeAndSmallBatchesAreForwardedInOrder() throws Exception {
        create("mixed", 1, 3);
        configure(ConfigResource.Type.TOPIC, "mixed", "max.message.bytes", "8000000");
        assertThat(partitions("mixed")).hasSize(1);
        List<String> sent = Stream.of(1, 1_500_000, 2, 200_000, 3).map("ab"::repeat).toList();
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(cluster.node(EMPTY_NODE).amqpPort());
        try (var connection = factory.newConnection()) {
            var channel = connection.createChannel();
            channel.queueDeclare(
                    "mixed",
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "stream", "x-topic", "mixed"));
            channel.confirmSelect();
            for (String body : sent) {
                channel.basicPublish("", "mixed", null, body.getBytes(StandardCharsets.UTF_8));
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        assertThat(readCommitted(new TopicPartition("mixed", 0), sent.size()))
                .extracting(String::hashCode)
                .isEqualTo(sent.stream().map(String::hashCode).toList());
    }

    @Test
    void lostPartitionBlocksNeitherItsTransactionNorItsDeletion() throws Exception {
        create("single", 3, 1);
        create("safe", 1, 3);
        String topicUrl = cluster.node(EMPTY_NODE).httpUrl() + "/api/v1/messaging/topics/single";
        int lost =
                partitions("single").stream()
                        .filter(partition -> ids(partition.replicas()).contains(3))
                        .findFirst()
                        .orElseThrow()
                        .partition();
        try (var producer =
                new KafkaProducer<String, String>(config(bootstrap(), "transactional.id=t"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("single", lost, null, "lost")).get();
            producer.send(new ProducerRecord<>("safe", "kept")).get();
            cluster.stop(3);
            assertThat(
                            sum(
                                    get(cluster.node(EMPTY_NODE), "/topics"),
                                    "items",
                                    "unavailablePartitions"))
                    .isPositive();
            Conditions.await(
                    "the removal",
                    TIMEOUT,
                    () -> cluster.call("DELETE", "/nodes/n3?lose-data=true", "").status() == 200);
            producer.commitTransaction();
        }
        assertThat(readCommitted(new TopicPartition("safe", 0), 1)).containsExactly("kept");
        assertThat(TestHttp.call("DELETE", topicUrl, "").status()).isEqualTo(200);
        assertThat(TestHttp.get(topicUrl).status()).isEqualTo(404);
    }

    private List<String> readCommitted(TopicPartition partition, int count) {
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<String, String>(
                        config(bootstrap(), "isolation.level=read_committed"))) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Conditions.await(
                    "the records of " + partition,
                    TIMEOUT,
                    () -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record -> values.add(record.value()));
                        return values.size() >= count;
                    });
        }
        return values;
    }

    @Test
    void everyNodeIsABrokerWhileReplicasMove() throws Exception {
        create("in", PARTITIONS, 3);
        create("out", PARTITIONS, 3);
        configureGroup("sharers", "share.auto.offset.reset", "earliest");
        try (ExactlyOncePipeline pipeline = new ExactlyOncePipeline(bootstrap())) {
            pipeline.awaitProgress();
            cluster.growTo(6);
            checkAdminCallsWhileReplicasMove(pipeline);
            cluster.awaitBalanced();
            pipeline.awaitProgress();
            checkMetadata();
            checkWrongNodes();
            checkReplicationFactors();
            checkLargeRecordSearch();
            checkDeadLetters();
            checkFencing();
            cluster.stop(
                    admin.describeTransactions(List.of("processor"))
                            .description("processor")
                            .get()
                            .coordinatorId());
            pipeline.awaitProgress();
            pipeline.drain();
            checkOffsetsAtEveryNode(pipeline.produced());
            checkMinInSyncReplicas();
        }
    }

    private String bootstrap() {
        return "127.0.0.1:" + cluster.node(EMPTY_NODE).kafkaPort();
    }

    private int create(String topic, int partitions, int factor) throws Exception {
        return admin.createTopics(List.of(new NewTopic(topic, partitions, (short) factor)))
                .replicationFactor(topic)
                .get();
    }

    private void configureGroup(String group, String key, String value) throws Exception {
        configure(ConfigResource.Type.GROUP, group, key, value);
    }

    private void configure(ConfigResource.Type type, String name, String key, String value)
            throws Exception {
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(type, name),
                                List.of(
                                        new AlterConfigOp(
                                                new ConfigEntry(key, value),
                                                AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private List<TopicPartitionInfo> partitions(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
    }

    private static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static Object api(EmbeddedNode node, String method, String path, String body)
            throws Exception {
        var response = TestHttp.call(method, node.httpUrl() + "/api/v1/messaging" + path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return CliJson.parse(response.body());
    }

    private static Object get(EmbeddedNode node, String path) throws Exception {
        return api(node, "GET", path, "");
    }

    /// Retries after a 503, which is the response while a coordinator moves or loads its groups.
    private static List<?> listGroups(EmbeddedNode node) {
        TestHttp.Response response =
                Conditions.awaitValue(
                        "the group coordinators",
                        TIMEOUT,
                        () -> {
                            var attempt = TestHttp.get(node.httpUrl() + "/api/v1/messaging/groups");
                            return attempt.status() == 503 ? null : attempt;
                        });
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return CliJson.list(CliJson.parse(response.body()), "items");
    }

    private static long sum(Object json, String list, String field) {
        return CliJson.list(json, list).stream()
                .mapToLong(item -> ((Number) CliJson.member(item, field)).longValue())
                .sum();
    }

    private void checkAdminCallsWhileReplicasMove(ExactlyOncePipeline pipeline) throws Exception {
        Set<Integer> targets = new HashSet<>();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int round = 0;
                targets.isEmpty()
                        || Boolean.FALSE.equals(CliJson.member(cluster.status(), "balanced"));
                round++) {
            assertThat(deadline - System.nanoTime()).as("time left for the moves").isPositive();
            admin.listPartitionReassignments()
                    .reassignments()
                    .get()
                    .values()
                    .forEach(move -> targets.addAll(move.addingReplicas()));
            EmbeddedNode node = cluster.node(1 + round % 6);
            int acknowledged = pipeline.produced();
            assertThat(sum(get(node, "/topics/in"), "partitions", "end"))
                    .isGreaterThanOrEqualTo(acknowledged);
            assertThat(listGroups(node))
                    .extracting(group -> (Object) CliJson.member(group, "name"))
                    .containsExactly("processor", "sharers", "verifier");
            String topic = "brief-" + round;
            create(topic, 2, 3);
            assertThat(partitions(topic)).hasSize(2);
            admin.deleteTopics(List.of(topic)).all().get();
        }
        assertThat(targets).containsAnyOf(5, 6).doesNotContain(EMPTY_NODE);
    }

    private void checkMetadata() throws Exception {
        assertThat(ids(admin.describeCluster().nodes().get())).containsOnly(1, 2, 3, 4, 5, 6);
        List<?> shown = CliJson.list(get(cluster.node(EMPTY_NODE), "/topics/in"), "partitions");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> {
                            var logDirs =
                                    admin.describeLogDirs(List.of(1, 2, 3, 4, 5, 6))
                                            .allDescriptions()
                                            .get();
                            for (TopicPartitionInfo partition : partitions("in")) {
                                String group =
                                        ""
                                                + CliJson.member(
                                                        shown.get(partition.partition()),
                                                        "raftGroup");
                                List<Integer> voters = cluster.voters(group);
                                assertThat(partition.leader())
                                        .extracting(Node::id)
                                        .isEqualTo(cluster.leader(group));
                                assertThat(ids(partition.replicas()))
                                        .hasSize(3)
                                        .hasSameElementsAs(voters);
                                assertThat(ids(partition.isr())).hasSameElementsAs(voters);
                                TopicPartition key =
                                        new TopicPartition("in", partition.partition());
                                logDirs.forEach(
                                        (node, dirs) ->
                                                assertThat(
                                                                dirs.values()
                                                                        .iterator()
                                                                        .next()
                                                                        .replicaInfos()
                                                                        .containsKey(key))
                                                        .isEqualTo(voters.contains(node)));
                            }
                        });
    }

    private void checkWrongNodes() throws Exception {
        int leader = partitions("in").getFirst().leader().id();
        for (int node = 1; node <= 6; node++) {
            var producers =
                    admin.describeProducers(
                                    List.of(new TopicPartition("in", 0)),
                                    new DescribeProducersOptions().brokerId(node))
                            .all();
            if (node == leader) {
                assertThat(producers.get().values().iterator().next().activeProducers()).hasSize(1);
            } else {
                assertThatThrownBy(producers::get)
                        .hasCauseInstanceOf(NotLeaderOrFollowerException.class);
            }
        }
    }

    private void checkReplicationFactors() throws Exception {
        try (var producer = new KafkaProducer<String, String>(config(bootstrap()))) {
            for (int requested : List.of(1, 2, 5)) {
                String topic = "factor-" + requested;
                int factor = requested == 2 ? 3 : requested;
                assertThat(create(topic, 3, requested)).isEqualTo(factor);
                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all().get();
                for (int i = 0; i < 4; i++) {
                    assertThat(
                                    producer.send(new ProducerRecord<>(topic, i, null, "x"))
                                            .get()
                                            .offset())
                            .isZero();
                }
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () ->
                                        assertThat(partitions(topic))
                                                .allMatch(
                                                        partition ->
                                                                partition.isr().size() == factor));
                assertThat(partitions(topic))
                        .as(topic)
                        .extracting(partition -> partition.replicas().getFirst())
                        .doesNotHaveDuplicates();
            }
        }
        NewTopic assigned = new NewTopic("assigned", Map.of(0, List.of(1, 2, EMPTY_NODE)));
        assertThatThrownBy(() -> admin.createTopics(List.of(assigned)).all().get())
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
        assertThatThrownBy(() -> create("six", 1, 6))
                .hasCauseInstanceOf(InvalidReplicationFactorException.class);
        assertThat(
                        TestHttp.call(
                                        "PUT",
                                        cluster.node(1).httpUrl() + "/api/v1/messaging/topics/in",
                                        "{\"replicationFactor\":5}")
                                .status())
                .isEqualTo(400);
    }

    private void checkLargeRecordSearch() throws Exception {
        EmbeddedNode node = cluster.node(EMPTY_NODE);
        api(node, "PUT", "/topics/large", "{\"settings\":{\"max.message.bytes\":\"4000000\"}}");
        try (var producer =
                new KafkaProducer<String, String>(
                        config(bootstrap(), "max.request.size=4000000"))) {
            producer.send(new ProducerRecord<>("large", "x".repeat(3_000_000))).get();
        }
        assertThat(
                        sum(
                                get(
                                        node,
                                        "/topics/large/partitions/0/records?from=2020-01-01T00:00:00Z"),
                                "items",
                                "bytes"))
                .isEqualTo(3_000_000);
    }

    /// Each partition has one replica, so most dead letters go to another node.
    private void checkDeadLetters() throws Exception {
        create("dead", 1, 1);
        configure(ConfigResource.Type.TOPIC, "dead", "errors.deadletterqueue.group.enable", "true");
        configureGroup("rejecters", "share.auto.offset.reset", "earliest");
        configureGroup("rejecters", "errors.deadletterqueue.topic.name", "dead");
        try (var member =
                new KafkaShareConsumer<String, String>(
                        config(
                                bootstrap(),
                                "group.id=rejecters",
                                "share.acknowledgement.mode=explicit"))) {
            member.subscribe(List.of("factor-1"));
            Conditions.await(
                    "four dead letters",
                    TIMEOUT,
                    () -> {
                        member.poll(Duration.ofMillis(200))
                                .forEach(
                                        record ->
                                                member.acknowledge(record, AcknowledgeType.REJECT));
                        return sum(
                                        get(cluster.node(EMPTY_NODE), "/topics/dead"),
                                        "partitions",
                                        "end")
                                == 4;
                    });
        }
    }

    private void checkFencing() throws Exception {
        Map<String, Object> config = config(bootstrap(), "transactional.id=twice");
        try (var old = new KafkaProducer<String, String>(config);
                var next = new KafkaProducer<String, String>(config)) {
            old.initTransactions();
            old.beginTransaction();
            for (int i = 0; i < 4; i++) {
                old.send(new ProducerRecord<>("factor-1", i, null, "aborted")).get();
            }
            var partition = new TopicPartition("factor-1", 0);
            var open = admin.describeTransactions(List.of("twice")).description("twice").get();
            var notHanging =
                    new AbortTransactionSpec(
                            partition, open.producerId(), (short) open.producerEpoch(), 0);
            assertThatThrownBy(() -> admin.abortTransaction(notHanging).all().get())
                    .hasCauseInstanceOf(ConcurrentTransactionsException.class);
            next.initTransactions();
            assertThatThrownBy(() -> old.send(new ProducerRecord<>("factor-1", "late")).get())
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
        }
        // Each partition has its first record, the aborted one and the marker.
        assertThat(sum(get(cluster.node(1), "/topics/factor-1"), "partitions", "end"))
                .isEqualTo(12);
    }

    private void checkOffsetsAtEveryNode(int records) throws Exception {
        for (EmbeddedNode node : cluster.running()) {
            Object group = get(node, "/groups/processor");
            assertThat(sum(group, "positions", "offset")).isEqualTo(records);
            assertThat(sum(group, "positions", "end")).isEqualTo(records);
            assertThat(sum(get(node, "/groups/sharers"), "positions", "end")).isEqualTo(records);
        }
        api(
                cluster.node(EMPTY_NODE),
                "PUT",
                "/groups/processor/topics/in",
                "{\"to\":\"2020-01-01T00:00:00Z\"}");
        assertThat(
                        admin.listConsumerGroupOffsets("processor")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .values())
                .hasSize(PARTITIONS)
                .allMatch(committed -> committed.offset() == 0);
    }

    /// One of the five replicas is down.
    private void checkMinInSyncReplicas() throws Exception {
        configure(ConfigResource.Type.TOPIC, "factor-5", "min.insync.replicas", "5");
        try (var producer = new KafkaProducer<String, String>(config(bootstrap(), "retries=0"))) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () ->
                                    assertThatThrownBy(
                                                    () ->
                                                            producer.send(
                                                                            new ProducerRecord<>(
                                                                                    "factor-5",
                                                                                    "x"))
                                                                    .get())
                                            .hasCauseInstanceOf(NotEnoughReplicasException.class));
            configure(ConfigResource.Type.TOPIC, "factor-5", "min.insync.replicas", "4");
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () ->
                                    producer.send(new ProducerRecord<>("factor-5", "x"))
                                            .get()
                                            .hasOffset());
        }
    }
}
