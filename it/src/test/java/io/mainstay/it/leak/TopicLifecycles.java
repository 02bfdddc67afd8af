package io.mainstay.it.leak;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.rocketmq.RemotingWireClient;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The lifecycles of topics and their groups.
final class TopicLifecycles {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private TopicLifecycles() {}

    private static void createWithRecord(Tenant tenant, Admin admin, String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
        try (var producer =
                new KafkaProducer<>(
                        tenant.kafka(name), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(name, "m")).get();
        }
    }

    static void topic(Tenant tenant, String name) throws Exception {
        try (Admin admin = Admin.create(tenant.kafka(name))) {
            createWithRecord(tenant, admin, name);
            Map<String, Object> settings =
                    tenant.kafka(
                            name,
                            "group.id",
                            name,
                            "group.protocol",
                            "consumer",
                            "auto.offset.reset",
                            "earliest",
                            "fetch.max.wait.ms",
                            "10");
            try (var consumer =
                    new KafkaConsumer<>(
                            settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(name));
                assertThat(consumer.poll(TIMEOUT)).hasSize(1);
                consumer.commitSync();
            }
            tenant.inNamespace("GET messaging/groups/" + name, "");
            admin.deleteConsumerGroups(List.of(name)).all().get();
            admin.deleteTopics(List.of(name)).all().get();
        }
    }

    static void shareGroup(Tenant tenant, String name) throws Exception {
        try (Admin admin = Admin.create(tenant.kafka(name))) {
            createWithRecord(tenant, admin, name);
            configure(admin, name, AlterConfigOp.OpType.SET);
            Map<String, Object> settings =
                    tenant.kafka(name, "group.id", name, "fetch.max.wait.ms", "10");
            try (var consumer =
                    new KafkaShareConsumer<>(
                            settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(name));
                assertThat(consumer.poll(TIMEOUT)).hasSize(1);
            }
            admin.deleteShareGroups(List.of(name)).all().get();
            configure(admin, name, AlterConfigOp.OpType.DELETE);
            admin.deleteTopics(List.of(name)).all().get();
        }
    }

    private static void configure(Admin admin, String group, AlterConfigOp.OpType operation)
            throws Exception {
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, group),
                                List.of(
                                        new AlterConfigOp(
                                                new ConfigEntry(
                                                        "share.auto.offset.reset", "earliest"),
                                                operation))))
                .all()
                .get();
    }

    /// Deletes a group with a retry and a dead letter, and a topic with held messages.
    static void rocketMqGroup(Tenant tenant, String name) throws Exception {
        tenant.admin(
                "PUT access-keys/" + name,
                "{'user':'%s','secret':'%s'}".formatted(tenant.user(), Tenant.PASSWORD));
        tenant.inNamespace("PUT messaging/topics/" + name, "{'partitions':1}");
        try (var client =
                new RemotingWireClient(tenant.address("rocketmq"))
                        .signedWith(name, Tenant.PASSWORD)) {
            client.heartbeat(name, name, name);
            long id = RemotingWireClient.idOf(client.send(name, "KEYS:" + name, "m"));
            client.send(name, "DELAY:18", "delayed");
            client.send(name, "TRAN_MSG:true,UNIQ_KEY:" + name, "half");
            client.succeed(11, RemotingWireClient.queueFields(name, name));
            client.succeed(15, RemotingWireClient.queueFields(name, name) + "&commitOffset=1");
            client.call(41, "", RemotingWireClient.lockBody(name, name, name));
            for (int delayLevel : List.of(-1, 18)) {
                client.succeed(
                        36,
                        "group=%s&maxReconsumeTimes=9&offset=%d&delayLevel=%d"
                                .formatted(name, id, delayLevel));
            }
        }
        for (String topic : List.of(name, ".DLQ." + name, ".RETRY." + name)) {
            tenant.inNamespace("DELETE messaging/topics/" + topic, "");
        }
        tenant.inNamespace("DELETE messaging/groups/" + name, "");
        tenant.admin("DELETE access-keys/" + name, "");
    }
}
