package io.mainstay.it.rocketmq;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

import java.util.Map;
import java.util.stream.Stream;

/// Configures groups and reads their progress, through Kafka's admin client.
record GrpcGroupAdmin(Admin kafka) implements AutoCloseable {
    GrpcGroupAdmin(TestNode node) {
        this(Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort())));
    }

    void configure(String group, boolean isOrdered, int retries) throws Exception {
        set(
                group,
                new ConfigEntry("rocketmq.ordered", "" + isOrdered),
                new ConfigEntry("rocketmq.retry.max", "" + retries),
                new ConfigEntry("rocketmq.retry.delays.ms", "50"));
    }

    void set(String group, ConfigEntry... entries) throws Exception {
        var changes =
                Stream.of(entries)
                        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                        .toList();
        kafka.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    /// Returns the sum of a group's offsets in a topic.
    long committed(String group, String topic) throws Exception {
        return kafka
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .entrySet()
                .stream()
                .filter(entry -> entry.getKey().topic().equals(topic))
                .mapToLong(entry -> entry.getValue().offset())
                .sum();
    }

    void awaitCommitted(String group, String topic, long total) {
        Conditions.await(
                "the offsets of " + group,
                GrpcClients.DEADLINE,
                () -> committed(group, topic) == total);
    }

    @Override
    public void close() {
        kafka.close();
    }
}
