package io.mainstay.bench.threads;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.bench.registry.MainstayBenchCluster;

import org.HdrHistogram.Histogram;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Times small writes: a znode update, and a confirmed message. Each has one write in flight.
final class SmallWriteProbes implements AutoCloseable {
    private static final String QUEUE = "probe";
    private static final String ZNODE = "/probe";
    private static final int TIMEOUT_MS = 30_000;
    private static final long PAUSE_MS = 10;

    private final byte[] value = new byte[100];
    private final ZooKeeper zooKeeper;
    private final Connection connection;
    private final Channel channel;

    SmallWriteProbes(MainstayBenchCluster cluster) throws Exception {
        zooKeeper = new ZooKeeper("127.0.0.1:" + cluster.port(0, "zookeeper"), TIMEOUT_MS, _ -> {});
        zooKeeper.create(ZNODE, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(cluster.port(0, "amqp"));
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.queueDeclare(QUEUE, true, false, false, null);
        channel.confirmSelect();
    }

    /// Returns the latencies in nanoseconds, by the kind of write.
    Map<String, Histogram> run(int seconds) throws Exception {
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Histogram> confirms = thread.submit(() -> time(seconds, this::publish));
            Histogram updates = time(seconds, () -> zooKeeper.setData(ZNODE, value, -1));
            return new TreeMap<>(Map.of("znode write", updates, "AMQP confirm", confirms.get()));
        }
    }

    private void publish() throws Exception {
        channel.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, value);
        channel.waitForConfirmsOrDie(TIMEOUT_MS);
    }

    private interface Write {
        void run() throws Exception;
    }

    private static Histogram time(int seconds, Write write) throws Exception {
        Histogram latencies = new Histogram(3);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (long start = System.nanoTime(); start - end < 0; start = System.nanoTime()) {
            write.run();
            latencies.recordValue(System.nanoTime() - start);
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
        return latencies;
    }

    @Override
    public void close() {
        connection.abort();
        try {
            zooKeeper.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
