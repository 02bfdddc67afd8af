package io.mainstay.it.cluster;

import io.mainstay.it.kafka.ShareWorker;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Kills each of three nodes in turn while a share group member has unacked records. Settled
/// records must never be redelivered, and all others must be.
@LongTest
@Tag("kafka")
class SharedTopicFaultsTest {

    private static final int PARTITIONS = 6;
    private static final int RECORDS = 6_000;

    @TempDir Path directory;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void recordsSettledByAShareGroupStaySettledAfterSigkill() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            Set<String> all = prepare(cluster);
            try (ShareWorker worker = new ShareWorker(client(cluster), "work")) {
                for (NodeProcess node : cluster.nodes()) {
                    cluster.awaitHealth();
                    worker.acquire();
                    worker.settle();
                    worker.acquire();
                    node.kill();
                    worker.settle();
                    worker.acquire();
                    worker.settle();
                    node.restart();
                }
                worker.finish(all);
            }
        }
    }

    private static Map<String, Object> client(TestCluster<NodeProcess> cluster) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(
                "bootstrap.servers",
                cluster.nodes().stream().map(node -> "127.0.0.1:" + node.kafkaPort()).toList());
        settings.put("key.serializer", StringSerializer.class);
        settings.put("value.serializer", StringSerializer.class);
        settings.put("key.deserializer", StringDeserializer.class);
        settings.put("value.deserializer", StringDeserializer.class);
        settings.put("group.id", "workers");
        return settings;
    }

    private static Set<String> prepare(TestCluster<NodeProcess> cluster) throws Exception {
        Set<String> all = new HashSet<>();
        try (Admin admin = Admin.create(client(cluster));
                KafkaProducer<String, String> producer = new KafkaProducer<>(client(cluster))) {
            admin.createTopics(List.of(new NewTopic("work", PARTITIONS, (short) -1))).all().get();
            AlterConfigOp fromTheFirst =
                    new AlterConfigOp(
                            new ConfigEntry("share.auto.offset.reset", "earliest"),
                            AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                                    List.of(fromTheFirst)))
                    .all()
                    .get();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("work", i % PARTITIONS, "", "" + i));
                all.add("" + i);
            }
            producer.flush();
        }
        return all;
    }
}
