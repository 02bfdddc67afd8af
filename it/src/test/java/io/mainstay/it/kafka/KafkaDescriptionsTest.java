package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Stock clients find topics by pattern and read the descriptions of a node.
class KafkaDescriptionsTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    @TempDir static Path directory;
    private static TestNode node;
    private static Admin admin;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory, "kafka.partitions=3");
        admin = Admin.create(KafkaClientsTest.client(node));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void aConsumerSubscribesByAPatternThatTheNodeResolves() throws Exception {
        try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node);
                KafkaConsumer<String, String> consumer =
                        KafkaClientsTest.consumer(
                                node,
                                "group.id",
                                "by-pattern",
                                "group.protocol",
                                "consumer",
                                "auto.offset.reset",
                                "earliest")) {
            producer.send(new ProducerRecord<>("pattern-a", "value")).get();
            consumer.subscribe(new SubscriptionPattern("pattern-.*"));
            Conditions.await(
                    "the record",
                    DEADLINE,
                    () -> consumer.poll(Duration.ofMillis(200)).count() == 1);
        }
    }

    @Test
    void theBrokerItsFeaturesAndItsQuorumAreDescribed() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        Config settings = admin.describeConfigs(List.of(broker)).all().get().get(broker);
        assertThat(settings.get("num.partitions").value()).isEqualTo("3");
        assertThat(settings.get("log.retention.ms").value()).isEqualTo("604800000");
        assertThat(settings.entries()).allMatch(ConfigEntry::isReadOnly);

        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                .containsKeys("metadata.version", "group.version", "share.version");

        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        assertThat(quorum.leaderId()).isEqualTo(1);
        assertThat(quorum.voters()).hasSize(1);
        assertThat(quorum.voters().getFirst().logEndOffset()).isPositive();

        DescribeClusterOptions options =
                new DescribeClusterOptions().includeAuthorizedOperations(true);
        assertThat(admin.describeCluster(options).authorizedOperations().get())
                .contains(AclOperation.CREATE, AclOperation.ALTER);
    }

    @Test
    void partitionsAreDescribedInPages() throws Exception {
        admin.createTopics(
                        List.of(
                                new NewTopic("paged-a", 5, (short) 1),
                                new NewTopic("paged-b", 3, (short) 1)))
                .all()
                .get();
        DescribeTopicsOptions options =
                new DescribeTopicsOptions().partitionSizeLimitPerResponse(2);
        Map<String, TopicDescription> topics =
                admin.describeTopics(List.of("paged-a", "paged-b"), options).allTopicNames().get();
        assertThat(topics.get("paged-a").partitions())
                .map(TopicPartitionInfo::partition)
                .containsExactly(0, 1, 2, 3, 4);
        assertThat(topics.get("paged-b").partitions())
                .map(TopicPartitionInfo::partition)
                .containsExactly(0, 1, 2);
    }
}
