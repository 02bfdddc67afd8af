package io.mainstay.bench.log;

import io.mainstay.bench.log.KafkaLoadClient.LoadResult;
import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.ProcessUsage;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Measures what a large topic costs one server: disk space, writes, a start and a cold read. Needs
/// Linux, for `/proc` and GNU `dd`.
@Command(
        name = "storage",
        description =
                "Compare disk use, bytes written, starts after kill -9 and cold reads with Kafka, as a topic grows.",
        mixinStandardHelpOptions = true)
public final class StorageBench implements Callable<Integer> {
    private static final String TOPIC = "bench-storage";
    private static final int PARTITIONS = 8;
    private static final int RECORD_BYTES = 1_024;
    private static final int MAX_WRITE_SECONDS = 86_400;

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(
            names = "--gb",
            split = ",",
            description = "Topic sizes in GB at which to measure (default: ${DEFAULT-VALUE})")
    private List<Double> sizes = List.of(1.0, 10.0);

    @Option(
            names = "--batch-bytes",
            description = "The producer's batch.size (default: ${DEFAULT-VALUE})")
    private int batchBytes = 65_536;

    @Option(
            names = "--queue-percent",
            description =
                    "Traffic through a queue of the node meanwhile, relative to the topic's (default: ${DEFAULT-VALUE})")
    private int queuePercent = 25;

    @Option(
            names = "--starts",
            description =
                    "Starts per size; the one with the median CPU time is shown (default: ${DEFAULT-VALUE})")
    private int starts = 3;

    @Option(names = "--node-only", description = "Skip the Kafka broker")
    private boolean nodeOnly;

    @Option(
            names = "--tiered",
            description =
                    "Finally evict the node's topic to the store in the MAINSTAY_OBJECT_STORE_* variables, and read it from there; the objects remain")
    private boolean tiered;

    /// A start, up to the first response with the end offsets of all partitions.
    private record Start(double seconds, double cpuSeconds, long readBytes) {}

    @Override
    public Integer call() throws Exception {
        Path work = Files.createTempDirectory("mainstay-bench");
        System.out.println("Logs: " + work);
        System.out.println(
                "server    topic GB  write MB/s  disk GB  written/sent  start s  start CPU s  start read MB  heap MB  cold MB/s  cold CPU s/GB");
        int amqpPort = ServerProcess.freePort();
        new Run(
                        ServerProcess.startNode(
                                java, serverClasspath, work, "kafka", "amqp.port=" + amqpPort),
                        "node",
                        amqpPort)
                .measure();
        if (!nodeOnly) {
            new Run(
                            KafkaBrokerLauncher.start(
                                            ServerJvm.withFixedHeap(java),
                                            peerClasspath,
                                            work,
                                            1,
                                            false)
                                    .members()
                                    .getFirst(),
                            "data",
                            0)
                    .measure();
        }
        return 0;
    }

    private static String execute(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    /// The measurements of one server.
    private final class Run {
        private final Path data;
        private final int amqpPort;
        private ServerProcess server;
        private long topicBytes;
        private long records = PARTITIONS;
        private long sentBytes;
        private long writtenBytes;

        /// @param amqpPort 0 if the server has no queues
        Run(ServerProcess server, String directory, int amqpPort) {
            this.server = server;
            this.data = server.log().resolveSibling(directory);
            this.amqpPort = amqpPort;
        }

        void measure() throws Exception {
            try {
                client().createTopic(TOPIC, PARTITIONS);
                for (double gb : new TreeSet<>(sizes)) {
                    measureAt((long) (gb * 1e9));
                }
                if (tiered && amqpPort != 0) {
                    TieredTopicMeasurement.run(server, TOPIC, PARTITIONS, records);
                }
            } finally {
                server.process().destroyForcibly().waitFor();
                KafkaBench.deleteRecursively(data);
            }
        }

        private void measureAt(long bytes) throws Exception {
            LoadResult write = write(bytes - topicBytes);
            long diskBytes =
                    Long.parseLong(execute("du", "-sB1", data.toString()).split("\\s", 2)[0]);
            writtenBytes += ioCounter("write_bytes");
            List<Start> all = new ArrayList<>();
            do {
                all.add(restart());
            } while (all.size() < starts);
            all.sort(Comparator.comparingDouble(Start::cpuSeconds));
            Start start = all.get(all.size() / 2);
            long heapBytes = ProcessUsage.heapBytesAfterGc(java, server.process().pid());
            LoadResult read = readCold();
            System.out.printf(
                    "%-8s  %8.1f  %10.0f  %7.2f  %12.2f  %7.1f  %11.1f  %13.0f  %7.0f  %9.0f  %13.2f%n",
                    server.name(),
                    topicBytes / 1e9,
                    write.bytes() / 1e6 / write.seconds(),
                    diskBytes / 1e9,
                    (double) writtenBytes / sentBytes,
                    start.seconds,
                    start.cpuSeconds,
                    start.readBytes / 1e6,
                    heapBytes / 1e6,
                    read.bytes() / 1e6 / read.seconds(),
                    read.cpuSeconds() * 1e9 / read.bytes());
        }

        private LoadResult write(long bytes) throws Exception {
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                var queue =
                        thread.submit(
                                () ->
                                        amqpPort == 0
                                                ? 0
                                                : BusyQueue.pass(
                                                        amqpPort, bytes * queuePercent / 100));
                LoadResult result =
                        client().write(
                                        TOPIC,
                                        PARTITIONS,
                                        RECORD_BYTES,
                                        MAX_WRITE_SECONDS,
                                        bytes,
                                        batchBytes);
                topicBytes += result.bytes();
                records += result.records();
                sentBytes += result.bytes() + queue.get();
                return result;
            }
        }

        private Start restart() throws Exception {
            server.process().destroyForcibly().waitFor();
            long startNanos = System.nanoTime();
            server = server.killAndRestart();
            try (Admin admin =
                    Admin.create(
                            Map.of(
                                    "bootstrap.servers",
                                    "127.0.0.1:" + server.port(),
                                    "retry.backoff.max.ms",
                                    100))) {
                admin.listOffsets(
                                IntStream.range(0, PARTITIONS)
                                        .boxed()
                                        .collect(
                                                Collectors.toMap(
                                                        i -> new TopicPartition(TOPIC, i),
                                                        _ -> OffsetSpec.latest())))
                        .all()
                        .get();
                return new Start(
                        (System.nanoTime() - startNanos) / 1e9,
                        server.cpuSeconds(),
                        ioCounter("rchar"));
            }
        }

        /// Evicts the server's files from the page cache, and reads the whole topic.
        private LoadResult readCold() throws Exception {
            execute(
                    "find",
                    data.toString(),
                    "-type",
                    "f",
                    "-size",
                    "+64k",
                    "-exec",
                    "sync",
                    "{}",
                    ";",
                    "-exec",
                    "dd",
                    "if={}",
                    "iflag=nocache",
                    "count=0",
                    ";");
            long before = ioCounter("read_bytes");
            LoadResult read = new RawFetchReader().read(server, TOPIC, PARTITIONS);
            if (read.records() != records) {
                throw new IOException("Read %d of %d records".formatted(read.records(), records));
            }
            if (ioCounter("read_bytes") - before < read.bytes() * 0.9) {
                System.out.println("Warning: the next read was not cold");
            }
            return read;
        }

        private long ioCounter(String name) throws IOException {
            return ProcessUsage.ioCounter(server.process().pid(), name);
        }

        private KafkaLoadClient client() {
            return new KafkaLoadClient(new BenchServerSet(server.name(), List.of(server)));
        }
    }
}
