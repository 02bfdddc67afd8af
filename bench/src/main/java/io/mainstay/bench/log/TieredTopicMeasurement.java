package io.mainstay.bench.log;

import io.mainstay.bench.process.ServerProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Evicts a whole topic to the node's object store, and reads it back from there.
final class TieredTopicMeasurement {

    private static final long POLL_MS = 200;
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(2);

    private TieredTopicMeasurement() {}

    static void run(ServerProcess server, String topic, int partitions, long records)
            throws Exception {
        long startNanos = System.nanoTime();
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + server.port()))) {
            List<AlterConfigOp> changes =
                    Stream.of(
                                    new ConfigEntry("remote.storage.enable", "true"),
                                    new ConfigEntry("local.retention.bytes", "0"),
                                    new ConfigEntry("segment.ms", "1"))
                            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                            .toList();
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
                    .all()
                    .get();
            awaitEvicted(
                    admin,
                    IntStream.range(0, partitions)
                            .boxed()
                            .collect(
                                    Collectors.toMap(
                                            i -> new TopicPartition(topic, i),
                                            _ -> OffsetSpec.earliestLocal())),
                    records);
        }
        double uploadSeconds = (System.nanoTime() - startNanos) / 1e9;
        var read = new RawFetchReader().read(server, topic, partitions);
        if (read.records() != records) {
            throw new IOException("Read %d of %d records".formatted(read.records(), records));
        }
        System.out.printf(
                "object store: upload and verification %.0f MB/s, cold read %.0f MB/s, %.2f CPU s/GB%n",
                read.bytes() / 1e6 / uploadSeconds,
                read.bytes() / 1e6 / read.seconds(),
                read.cpuSeconds() * 1e9 / read.bytes());
    }

    private static void awaitEvicted(
            Admin admin, Map<TopicPartition, OffsetSpec> request, long records) throws Exception {
        long progressNanos = System.nanoTime();
        for (long evicted = 0; evicted < records; ) {
            Thread.sleep(POLL_MS);
            long now =
                    admin.listOffsets(request).all().get().values().stream()
                            .mapToLong(result -> result.offset())
                            .sum();
            if (now > evicted) {
                evicted = now;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > STALL_NANOS) {
                throw new IOException("Eviction has stalled: see the log");
            }
        }
    }
}
