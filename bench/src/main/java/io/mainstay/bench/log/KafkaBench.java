package io.mainstay.bench.log;

import io.mainstay.bench.log.KafkaLoadClient.LoadResult;
import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.process.ServerProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Compares writing and reading records on Mainstay and on Kafka brokers, alternately, with Kafka's
/// own client.
@Command(
        name = "kafka",
        description =
                "Compare topics with two Kafka brokers: one that acks before it syncs, and one that syncs first, like the node.",
        mixinStandardHelpOptions = true)
public final class KafkaBench implements Callable<Integer> {

    /// The default `batch.size` of Kafka's producer.
    private static final int DEFAULT_BATCH_BYTES = 16_384;

    /// The default `linger.ms` of Kafka's producer.
    private static final int DEFAULT_LINGER_MS = 5;

    private static final int LARGE_BATCH_BYTES = 262_144;
    private static final int RECORD_BYTES = 1_024;

    /// Placeholder whose rates print as NaN.
    private static final LoadResult NOT_MEASURED = new LoadResult(0, 0, 0, 0);

    /// Max partitions per topic. A Kafka broker does not create more at once.
    private static final int MAX_PARTITIONS = 2_000;

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(
            names = "--rounds",
            description = "Number of rounds per server (default: ${DEFAULT-VALUE})")
    private int rounds = 2;

    @Option(
            names = "--seconds",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 8;

    @Option(
            names = "--warm-up",
            description =
                    "Warm-up seconds of writes per record size; reads and the mixed load get half as long (default: ${DEFAULT-VALUE})")
    private int warmUp = 15;

    @Option(
            names = "--sizes",
            split = ",",
            description = "Record sizes in bytes (default: ${DEFAULT-VALUE})")
    private List<Integer> sizes = List.of(100, RECORD_BYTES);

    @Option(
            names = "--partitions",
            description = "Partitions per topic (default: ${DEFAULT-VALUE})")
    private int partitions = 6;

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Scenarios to run: write (produce, then consume); both (produce and consume concurrently); catch-up (read a large topic from the beginning); partitions (single-record latency with few and with very many partitions); waiting (a producer that waits for each acknowledgement) (default: all)")
    private List<String> only = List.of("write", "both", "catch-up", "partitions", "waiting");

    @Option(
            names = "--catch-up-mib",
            description = "Topic size in MiB for the catch-up scenario (default: ${DEFAULT-VALUE})")
    private int catchUpMib = 1_024;

    @Option(
            names = "--many",
            description =
                    "Number of partitions for the partitions scenario (default: ${DEFAULT-VALUE})")
    private int manyPartitionCount = 10_000;

    @Option(
            names = "--short",
            description = "Run a scaled-down version that takes about two minutes")
    private boolean isShort;

    @Option(names = "--node-only", description = "Skip the Kafka brokers")
    private boolean nodeOnly;

    @Option(
            names = "--cluster",
            description =
                    "Compare three nodes with three brokers, with three replicas per partition; CPU time is summed over all three")
    private boolean cluster;

    @Option(
            names = "--async-flush",
            description = "Add a single node whose topics have flush.mode=async")
    private boolean asyncFlush;

    @Option(names = "--no-flushing", description = "Skip the Kafka brokers that sync every write")
    private boolean noFlushing;

    @Option(
            names = "--baseline",
            paramLabel = "JAR",
            description =
                    "The lib/mainstay-server-VERSION.jar of another release, to compare with this one")
    private String baseline = "";

    private int topicCounter;

    @Override
    public Integer call() throws Exception {
        if (isShort) {
            rounds = 1;
            seconds = 3;
            warmUp = 4;
            catchUpMib = 128;
            manyPartitionCount = 1_000;
        }
        Path workDirectory = Files.createTempDirectory("mainstay-bench");
        List<BenchServerSet> servers = new ArrayList<>();
        int count = cluster ? 3 : 1;
        try {
            System.out.println("Starting the servers; logs: " + workDirectory);
            servers.add(BenchServerSet.startNodes(java, serverClasspath, workDirectory, count));
            if (asyncFlush) {
                BenchServerSet async =
                        BenchServerSet.startNodes(
                                java,
                                serverClasspath,
                                workDirectory.resolve("async"),
                                1,
                                "journal.default-flush-mode=async");
                servers.add(new BenchServerSet("mainstay, async", async.members()));
            }
            if (!baseline.isEmpty()) {
                BenchServerSet other =
                        BenchServerSet.startNodes(
                                java, baseline, workDirectory.resolve("baseline"), count);
                servers.add(new BenchServerSet("baseline", other.members()));
            }
            if (!nodeOnly) {
                servers.add(
                        KafkaBrokerLauncher.start(
                                ServerJvm.withFixedHeap(java),
                                peerClasspath,
                                workDirectory,
                                count,
                                false));
            }
            if (!nodeOnly && !noFlushing) {
                servers.add(
                        KafkaBrokerLauncher.start(
                                ServerJvm.withFixedHeap(java),
                                peerClasspath,
                                workDirectory,
                                count,
                                true));
            }
            List<KafkaLoadClient> clients = servers.stream().map(KafkaLoadClient::new).toList();
            for (KafkaLoadClient client : clients) {
                if (cluster) {
                    client.awaitReplicas();
                }
                warmUp(client);
            }
            if (only.contains("write") || only.contains("both")) {
                measureThroughput(clients);
            }
            if (only.contains("catch-up")) {
                measureCatchUp(clients, workDirectory);
            }
            if (only.contains("waiting")) {
                measureWaitingProducer(clients);
            }
            if (only.contains("partitions")) {
                measureManyPartitions(clients);
            }
            return 0;
        } finally {
            for (BenchServerSet serverSet : servers) {
                serverSet.stop();
                for (ServerProcess member : serverSet.members()) {
                    deleteRecursively(member.log().resolveSibling("node"));
                    deleteRecursively(member.log().resolveSibling("data"));
                }
            }
        }
    }

    /// Deletes a data directory, which holds gigabytes of records. The server logs are kept.
    public static void deleteRecursively(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /// Warms up the JIT, so that compiled code is compared.
    private void warmUp(KafkaLoadClient client) throws Exception {
        for (int size : sizes) {
            String topic = createTopic(client, partitions);
            client.write(topic, partitions, size, warmUp, Long.MAX_VALUE, DEFAULT_BATCH_BYTES);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp) / 2;
            do {
                client.read(topic, partitions);
            } while (System.nanoTime() < end);
            if (only.contains("both")) {
                writeWhileReading(client, size, Math.max(1, warmUp / 2));
            }
        }
    }

    private String createTopic(KafkaLoadClient client, int count) throws Exception {
        String name = "bench-" + ++topicCounter;
        client.createTopic(name, count);
        return name;
    }

    private void measureThroughput(List<KafkaLoadClient> clients) throws Exception {
        System.out.printf(
                "%n%-6s %6s  %-16s %12s %9s %17s%n",
                "what", "bytes", "server", "records/s", "MB/s", "CPU-s per million");
        RoundMedians medians = new RoundMedians();
        for (int size : sizes) {
            for (int round = 0; round < rounds; round++) {
                for (KafkaLoadClient client : clients) {
                    runRound(client, size, medians);
                }
            }
        }
        medians.print("CPU-s per million");
    }

    private void runRound(KafkaLoadClient client, int size, RoundMedians medians) throws Exception {
        if (only.contains("write")) {
            String topic = createTopic(client, partitions);
            LoadResult written =
                    client.write(
                            topic, partitions, size, seconds, Long.MAX_VALUE, DEFAULT_BATCH_BYTES);
            printResult("write", size, client, written, medians);
            printResult("read", size, client, readRepeatedly(client, topic), medians);
        }
        if (only.contains("both")) {
            printResult("both", size, client, writeWhileReading(client, size, seconds), medians);
        }
    }

    private LoadResult writeWhileReading(KafkaLoadClient client, int size, int durationSeconds)
            throws Exception {
        String topic = createTopic(client, partitions);
        return client.writeAndRead(topic, partitions, size, durationSeconds, DEFAULT_BATCH_BYTES);
    }

    /// Reads the topic from the beginning repeatedly, for as long as the write load lasted. A
    /// single pass takes only a second or two, while the server is still doing follow-up work for
    /// the writes.
    private LoadResult readRepeatedly(KafkaLoadClient client, String topic) throws IOException {
        LoadResult all = client.read(topic, partitions);
        while (all.seconds() < seconds) {
            all = all.plus(client.read(topic, partitions));
        }
        return all;
    }

    private static void printResult(
            String operation,
            int size,
            KafkaLoadClient client,
            LoadResult result,
            RoundMedians medians) {
        double perMillion = result.cpuSeconds() * 1e6 / result.records();
        medians.add("%s, %,d bytes".formatted(operation, size), client.server().name(), perMillion);
        System.out.printf(
                "%-6s %,6d  %-16s %,12.0f %9.1f %17.2f%n",
                operation,
                size,
                client.server().name(),
                result.records() / result.seconds(),
                result.bytes() / result.seconds() / 1e6,
                perMillion);
    }

    private void measureCatchUp(List<KafkaLoadClient> clients, Path workDirectory)
            throws Exception {
        long bytes = (long) catchUpMib << 20;
        System.out.printf(
                "%na topic of %,d MiB, %,d partitions, batches of %,d bytes%n%-16s %12s %12s %12s %12s %12s %12s%n",
                catchUpMib,
                partitions,
                LARGE_BATCH_BYTES,
                "server",
                "write MB/s",
                "CPU-s per GB",
                "read MB/s",
                "CPU-s per GB",
                "bare MB/s",
                "CPU-s per GB");
        RawFetchReader reader = new RawFetchReader();
        for (KafkaLoadClient client : clients) {
            String topic = createTopic(client, partitions);
            LoadResult written =
                    client.write(
                            topic,
                            partitions,
                            RECORD_BYTES,
                            Integer.MAX_VALUE,
                            bytes,
                            LARGE_BATCH_BYTES);
            for (int round = 0; round < rounds; round++) {
                LoadResult read = readRepeatedly(client, topic);
                // The raw reader fetches all partitions from one server, so it is skipped for a
                // cluster.
                LoadResult bare =
                        cluster
                                ? NOT_MEASURED
                                : reader.read(
                                        client.server().members().getFirst(), topic, partitions);
                System.out.printf(
                        "%-16s %12.1f %12.2f %12.1f %12.2f %12.1f %12.2f%n",
                        client.server().name(),
                        written.bytes() / written.seconds() / 1e6,
                        written.cpuSeconds() * 1e9 / written.bytes(),
                        read.bytes() / read.seconds() / 1e6,
                        read.cpuSeconds() * 1e9 / read.bytes(),
                        bare.bytes() / bare.seconds() / 1e6,
                        bare.cpuSeconds() * 1e9 / bare.bytes());
            }
        }
        System.out.printf(
                "%-68s %12.1f%n",
                "the page cache", bytes / PageCacheBaseline.send(workDirectory, bytes) / 1e6);
    }

    private void measureWaitingProducer(List<KafkaLoadClient> clients) throws Exception {
        System.out.printf(
                "%na producer that waits for each 100-byte record%n%-16s %12s %12s%n",
                "server", "linger.ms", "records/s");
        for (int lingerMs : List.of(DEFAULT_LINGER_MS, 0)) {
            for (KafkaLoadClient client : clients) {
                String topic = createTopic(client, partitions);
                client.writeAndWait(topic, lingerMs, warmUp);
                for (int round = 0; round < rounds; round++) {
                    System.out.printf(
                            "%-16s %12d %,12d%n",
                            client.server().name(),
                            lingerMs,
                            client.writeAndWait(topic, lingerMs, seconds) / seconds);
                }
            }
        }
    }

    private void measureManyPartitions(List<KafkaLoadClient> clients) throws Exception {
        System.out.printf(
                "%nlatency of a single 100-byte record to a waiting consumer%n%-16s %12s %12s %12s %9s %9s %12s%n",
                "server", "partitions", "assigned", "records/s", "p50 ms", "p99 ms", "CPU us/rec");
        for (KafkaLoadClient client : clients) {
            List<String> small = List.of(createTopic(client, partitions));
            // Warm up the JIT, so that compiled code is compared.
            client.measureSingleRecordLatency(small, partitions, warmUp);
            measureSingleRecord(client, partitions, small, partitions);
            int size = Math.min(manyPartitionCount, MAX_PARTITIONS);
            List<String> large = new ArrayList<>();
            for (int created = 0; created < manyPartitionCount; created += size) {
                large.add(createTopic(client, size));
            }
            measureSingleRecord(client, manyPartitionCount, large, size);
            measureSingleRecord(client, manyPartitionCount, small, partitions);
        }
    }

    /// @param totalPartitions the number of partitions on the server
    /// @param size the number of partitions in each topic that is used
    private void measureSingleRecord(
            KafkaLoadClient client, int totalPartitions, List<String> all, int size)
            throws Exception {
        double cpu = client.server().cpuSeconds();
        long[] nanos = client.measureSingleRecordLatency(all, size, seconds);
        System.out.printf(
                "%-16s %,12d %,12d %,12.0f %9.2f %9.2f %,12.0f%n",
                client.server().name(),
                totalPartitions,
                all.size() * size,
                (double) nanos.length / seconds,
                nanos[nanos.length / 2] / 1e6,
                nanos[(int) (nanos.length * 0.99)] / 1e6,
                (client.server().cpuSeconds() - cpu) * 1e6 / nanos.length);
    }
}
