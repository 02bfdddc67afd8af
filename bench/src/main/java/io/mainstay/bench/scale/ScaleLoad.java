package io.mainstay.bench.scale;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.bench.registry.MainstayBenchCluster;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Writes at a fixed rate to queues and partitions with three replicas. Nothing is consumed, so all
/// of it stays stored. The AMQP publishers are spread over the nodes, regardless of the leaders.
final class ScaleLoad implements AutoCloseable {
    /// The number of queues, and of partitions.
    static final int SHARDS = 24;

    static final int MESSAGE_BYTES = 4 << 10;
    private static final String NAME = "scale";
    private static final long CONFIRM_TIMEOUT_MS = 60_000;

    private final List<Connection> connections = new ArrayList<>();
    private final List<Channel> channels = new ArrayList<>();
    private final KafkaProducer<byte[], byte[]> producer;

    ScaleLoad(MainstayBenchCluster cluster, int nodes) throws Exception {
        for (int node = 0; node < nodes; node++) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(cluster.port(node, "amqp"));
            connections.add(factory.newConnection());
        }
        for (int queue = 0; queue < SHARDS; queue++) {
            Channel channel = connections.get(queue % nodes).createChannel();
            channel.queueDeclare(NAME + queue, true, false, false, null);
            channel.confirmSelect();
            channels.add(channel);
        }
        Map<String, Object> config =
                Map.of("bootstrap.servers", "127.0.0.1:" + cluster.port(0, "kafka"));
        try (Admin admin = Admin.create(config)) {
            admin.createTopics(List.of(new NewTopic(NAME, SHARDS, (short) 3))).all().get();
        }
        producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// Returns when every message is acknowledged.
    ///
    /// @param perSecond the messages per second, half of them for each protocol
    void run(int perSecond, int seconds) throws Exception {
        byte[] body = new byte[MESSAGE_BYTES];
        new Random(1).nextBytes(body);
        List<Future<?>> records = new ArrayList<>();
        long start = System.nanoTime();
        for (long sent = 0; sent < (long) perSecond * seconds; sent++) {
            LockSupport.parkNanos(
                    start + TimeUnit.SECONDS.toNanos(sent) / perSecond - System.nanoTime());
            int shard = (int) (sent / 2 % SHARDS);
            if (sent % 2 == 0) {
                channels.get(shard)
                        .basicPublish(
                                "", NAME + shard, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            } else {
                records.add(producer.send(new ProducerRecord<>(NAME, shard, null, body)));
            }
        }
        for (Channel channel : channels) {
            channel.waitForConfirmsOrDie(CONFIRM_TIMEOUT_MS);
        }
        for (Future<?> record : records) {
            record.get();
        }
    }

    @Override
    public void close() {
        producer.close();
        connections.forEach(Connection::abort);
    }
}
