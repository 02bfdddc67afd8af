package io.mainstay.it.kafka;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// `min.insync.replicas` above a majority, in a cluster of three nodes.
@LongTest
class MinInSyncReplicasTest {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    @TempDir Path directory;

    private final List<String> peers =
            IntStream.range(0, 3).mapToObj(_ -> "127.0.0.1:" + ReservedPorts.reserve()).toList();
    private final List<ServerNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(ServerNode::close);
    }

    private ServerNode start(int number) throws Exception {
        Map<String, String> all = new HashMap<>();
        all.put("data.dir", directory.resolve("node" + number).toString());
        all.put("journal.segment-bytes", "16MiB");
        all.put("cluster.nodes", String.join(",", peers));
        all.put("cluster.secret", "only-these-three-nodes-know-it");
        all.put("cluster.address", peers.get(number));
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".enabled", "false"));
        all.put("kafka.enabled", "true");
        all.put("kafka.port", "0");
        return ServerNode.start(ConfigLoader.load(null, all, Map.of()));
    }

    private Map<String, Object> client() {
        URI first = URI.create(nodes.getFirst().addresses().get("kafka"));
        return new HashMap<>(Map.of("bootstrap.servers", first.getHost() + ":" + first.getPort()));
    }

    /// Sends one record without retries, until it has the expected result.
    ///
    /// @param expected the class of the result or of the error
    private void awaitResult(String topic, String acks, Class<?> expected) {
        Map<String, Object> settings = client();
        settings.putAll(Map.of("acks", acks, "retries", 0, "enable.idempotence", false));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            Conditions.await(
                    expected.getSimpleName() + " from " + topic,
                    DEADLINE,
                    () -> {
                        try {
                            return expected.isInstance(
                                    producer.send(new ProducerRecord<>(topic, "v")).get());
                        } catch (ExecutionException e) {
                            return expected.isInstance(e.getCause());
                        }
                    });
        }
    }

    private static NewTopic topic(String name, String minInSync) {
        return new NewTopic(name, 1, (short) 3).configs(Map.of("min.insync.replicas", minInSync));
    }

    @Test
    void writesWithAllAcksNeedThatManyReplicas() throws Exception {
        try (ExecutorService starts = Executors.newFixedThreadPool(3)) {
            List<Callable<ServerNode>> three =
                    IntStream.range(0, 3)
                            .<Callable<ServerNode>>mapToObj(i -> () -> start(i))
                            .toList();
            for (Future<ServerNode> node : starts.invokeAll(three)) {
                nodes.add(node.get());
            }
        }
        try (Admin admin = Admin.create(client())) {
            Conditions.await(
                    "three brokers",
                    DEADLINE,
                    () -> admin.describeCluster().nodes().get().size() == 3);
            admin.createTopics(List.of(topic("two", "2"), topic("capped", "5"))).all().get();
            Conditions.await(
                    "three replicas",
                    DEADLINE,
                    () ->
                            admin
                                    .describeTopics(List.of("capped"))
                                    .allTopicNames()
                                    .get()
                                    .values()
                                    .stream()
                                    .allMatch(
                                            topic ->
                                                    topic.partitions().getFirst().replicas().size()
                                                            == 3));
        }
        awaitResult("capped", "all", RecordMetadata.class);

        nodes.removeLast().close();

        awaitResult("capped", "all", NotEnoughReplicasException.class);
        awaitResult("capped", "1", RecordMetadata.class);
        awaitResult("two", "all", RecordMetadata.class);
    }
}
