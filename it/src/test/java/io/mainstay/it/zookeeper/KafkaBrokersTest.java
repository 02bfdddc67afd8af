package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;

import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Runs two Kafka 3.9 brokers that use a node as their ZooKeeper. They elect a controller, create
/// topics and serve them while the node is killed, and while the controller is killed.
@LongTest
@Tag("kafka")
class KafkaBrokersTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int RECORDS = 200;

    private static final List<String> FLAGS = JavaProcess.quickStartFlags("256m");

    @TempDir Path directory;

    private final List<Integer> ports = List.of(ReservedPorts.reserve(), ReservedPorts.reserve());

    private static String address(NodeProcess node) {
        return "127.0.0.1:" + node.zooKeeperPort();
    }

    /// @param replicationFactor the replication factor of the brokers' internal topics
    private JavaProcess start(String zooKeeper, int broker, int replicationFactor)
            throws IOException {
        Path properties = directory.resolve("broker-" + broker + ".properties");
        Files.write(
                properties,
                List.of(
                        "broker.id=" + broker,
                        "listeners=PLAINTEXT://127.0.0.1:" + ports.get(broker),
                        "log.dirs=" + directory.resolve("broker-" + broker),
                        "zookeeper.connect=" + zooKeeper + "/kafka",
                        "zookeeper.session.timeout.ms=18000",
                        "zookeeper.connection.timeout.ms=120000",
                        "offsets.topic.replication.factor=" + replicationFactor,
                        "offsets.topic.num.partitions=1",
                        "group.initial.rebalance.delay.ms=0"));
        return JavaProcess.start(
                new JavaProcess.Command(
                        "broker-" + broker,
                        JavaProcess.sameJava(),
                        FLAGS,
                        JavaProcess.classpathOf(ExamplePaths.kafkaZooKeeper()),
                        "kafka.Kafka",
                        List.of(properties.toString()),
                        directory.resolve("broker-" + broker + ".log")));
    }

    private Map<String, Object> client(Object... more) {
        Map<String, Object> settings = new java.util.HashMap<>();
        settings.put(
                "bootstrap.servers",
                "127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(0), ports.get(1)));
        for (int i = 0; i < more.length; i += 2) {
            settings.put((String) more[i], more[i + 1]);
        }
        return settings;
    }

    private static void awaitBrokers(Admin admin, int count) {
        Conditions.await(
                count + " brokers",
                TIMEOUT,
                () -> admin.describeCluster().nodes().get().size() == count);
    }

    private void produce(String topic) throws Exception {
        produce(topic, true);
    }

    private void produce(String topic, boolean isIdempotent) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        client("acks", "all", "enable.idempotence", isIdempotent),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, topic + i)).get();
            }
        }
    }

    private void consume(String topic) {
        Set<String> found = new HashSet<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        client("group.id", "readers-of-" + topic, "auto.offset.reset", "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Conditions.await(
                    "all records of " + topic,
                    TIMEOUT,
                    () -> {
                        for (ConsumerRecord<String, String> record :
                                consumer.poll(Duration.ofMillis(200))) {
                            found.add(record.value());
                        }
                        return found.size() == RECORDS;
                    });
            consumer.commitSync();
        }
    }

    @Test
    void brokersServeWhileTheirZooKeeperAndTheirControllerAreKilled() throws Exception {
        List<JavaProcess> brokers = new ArrayList<>();
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"))) {
            brokers.add(start(address(node), 0, 2));
            brokers.add(start(address(node), 1, 2));
            try (Admin admin = Admin.create(client())) {
                awaitBrokers(admin, 2);
                admin.createTopics(List.of(new NewTopic("before", 2, (short) 2))).all().get();
                produce("before");
                consume("before");

                node.kill();
                // A broker that has not assigned a producer id yet needs ZooKeeper for it.
                produce("before", false);
                node.restart();
                admin.createTopics(List.of(new NewTopic("after", 2, (short) 2))).all().get();
                produce("after");

                int controller = admin.describeCluster().controller().get().id();
                brokers.get(controller).kill();
                awaitBrokers(admin, 1);
                produce("after");
                admin.createTopics(List.of(new NewTopic("alone", 1, (short) 1))).all().get();
                produce("alone");
                consume("alone");
                brokers.set(controller, start(address(node), controller, 2));
                awaitBrokers(admin, 2);
                assertThat(admin.listTopics().names().get()).contains("before", "after", "alone");
                consume("after");
            }
        } finally {
            brokers.forEach(JavaProcess::close);
        }
    }

    @Test
    void aBrokerMovesFromAZooKeeperWithItsTopics() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"))) {
            try (TestingServer zooKeeper = new TestingServer();
                    JavaProcess broker = start(zooKeeper.getConnectString(), 0, 1);
                    Admin admin = Admin.create(client())) {
                awaitBrokers(admin, 1);
                admin.createTopics(List.of(new NewTopic("old", 2, (short) 1))).all().get();
                produce("old");
                broker.terminate();
                CliRunner.Result copied =
                        new CliRunner(directory)
                                .run(
                                        Map.of(
                                                "MAINSTAY_SERVER",
                                                node.httpUrl(),
                                                "XDG_CONFIG_HOME",
                                                directory.toString()),
                                        "znode",
                                        "import",
                                        zooKeeper.getConnectString());
                assertThat(copied.exitCode()).as(copied.toString()).isZero();
            }
            try (JavaProcess broker = start(address(node), 0, 1);
                    Admin admin = Admin.create(client())) {
                awaitBrokers(admin, 1);
                consume("old");
                admin.createTopics(List.of(new NewTopic("new", 2, (short) 1))).all().get();
                produce("new");
                assertThat(broker.isAlive()).isTrue();
            }
        }
    }
}
