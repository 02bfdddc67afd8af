package io.mainstay.bench.redis;

import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;

import org.HdrHistogram.Histogram;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Measures the CPU time of commands, the memory of small keys, and the latency during snapshots.
@Command(
        name = "redis",
        description =
                "Measure the Redis port with redis-benchmark, beside Valkey with appendfsync always.",
        mixinStandardHelpOptions = true)
public final class RedisBench implements Callable<Integer> {
    private static final List<String> SCENARIOS =
            List.of("commands", "memory", "snapshots", "cluster");
    private static final int WARM_UP_ROUNDS = 2;
    private static final int HOT_KEYS = 10_000;
    private static final int PIPELINE = 16;
    private static final int LOAD_BATCH = 500;
    private static final String VALUE = "v".repeat(32);
    private static final String KEY = "key:__rand_int__";
    private static final String SELL =
            "if tonumber(redis.call('get', KEYS[1])) < 1 then return 0 end redis.call('decr', KEYS[1]) return 1";
    private static final Duration WINDOW = Duration.ofMillis(100);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(5);

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--valkey",
            paramLabel = "DIRECTORY",
            description = "Directory with valkey-server and redis-benchmark (default: the PATH)")
    private @Nullable Path programs;

    @Option(
            names = "--only",
            split = ",",
            description = "Scenarios: commands, memory, snapshots, cluster (default: all)")
    private List<String> only = SCENARIOS;

    @Option(
            names = "--rounds",
            description =
                    "Rounds of commands, after two for warm-up; also the number of snapshots (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--requests",
            description =
                    "Requests per command and round; four times as many when pipelined (default: ${DEFAULT-VALUE})")
    private int requests = 100_000;

    @Option(
            names = "--keys",
            description = "Keys for memory and snapshots (default: ${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(
            names = "--data-groups",
            description = "Data groups of the three nodes in cluster (default: ${DEFAULT-VALUE})")
    private int dataGroups = 8;

    @Option(
            names = "--kills",
            description = "Kills of the leader in cluster (default: ${DEFAULT-VALUE})")
    private int kills = 5;

    @Override
    public Integer call() throws Exception {
        if (!SCENARIOS.containsAll(only) || rounds < 1 || requests < 1 || keys < 1) {
            System.err.println("Counts must be at least 1, and --only must be among " + SCENARIOS);
            return 2;
        }
        Path directory = Files.createTempDirectory("mainstay-bench");
        RedisLoad load = new RedisLoad(programs);
        try (ServerProcess valkey =
                        ValkeyLauncher.start(
                                load.program("valkey-server"), directory, "appendfsync always");
                ServerProcess node =
                        ServerProcess.startNode(
                                java,
                                serverClasspath,
                                directory,
                                "redis",
                                "redis-sentinel.enabled=false")) {
            if (only.contains("commands")) {
                compareCommands(load, List.of(node, valkey));
            }
            if (only.contains("cluster")) {
                try (var cluster =
                        new MainstayBenchCluster(
                                3,
                                java,
                                serverClasspath,
                                directory.resolve("cluster"),
                                "groups.data=" + dataGroups)) {
                    new WaitingClientScenario(load, valkey, node, cluster).run(rounds, requests);
                    WriteFailoverScenario.run(cluster, kills);
                }
            }
            if (only.contains("memory") || only.contains("snapshots")) {
                measureMemory(node, "live heap", () -> liveHeapBytes(node));
            }
            if (only.contains("memory")) {
                measureMemory(
                        valkey,
                        "used_memory",
                        () ->
                                Long.valueOf(
                                        call(valkey, "INFO memory")
                                                .replaceFirst(
                                                        "(?s).*?used_memory:(\\d+).*", "$1")));
            }
            if (only.contains("snapshots")) {
                measureSnapshots(load, node);
            }
        }
        Utils.delete(directory.toFile());
        return 0;
    }

    private static String call(ServerProcess server, String command) throws IOException {
        try (var client = new InlineRedisClient(server)) {
            return client.call(command);
        }
    }

    private record Workload(String name, int pipeline, String command) {}

    private void compareCommands(RedisLoad load, List<ServerProcess> servers) throws Exception {
        String script = "";
        for (ServerProcess server : servers) {
            call(server, "SET stock 1000000000000");
            script = call(server, "SCRIPT LOAD \"" + SELL + "\"");
        }
        String set = "SET " + KEY + " " + VALUE;
        List<Workload> workloads =
                List.of(
                        new Workload("SET", 1, set),
                        new Workload("stock script", 1, "EVALSHA " + script + " 1 stock"),
                        new Workload("GET", 1, "GET " + KEY),
                        new Workload("SET, pipelined", PIPELINE, set),
                        new Workload("GET, pipelined", PIPELINE, "GET " + KEY));
        RoundMedians cpu = new RoundMedians();
        RoundMedians rates = new RoundMedians();
        for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
            System.out.println(round < 1 ? "warm-up" : "round " + round);
            for (Workload workload : workloads) {
                // Only the JVM needs a second round of warm-up.
                for (ServerProcess server : round < 0 ? servers.subList(0, 1) : servers) {
                    long count = workload.pipeline == 1 ? requests : 4L * requests;
                    double before = ProcessUsage.cpuSecondsWithoutJit(server.process().pid());
                    double rate =
                            load.run(
                                    server.port(),
                                    "-c 50 -r %d -P %d -n %d"
                                            .formatted(HOT_KEYS, workload.pipeline, count),
                                    List.of(workload.command.split(" ")));
                    double seconds =
                            ProcessUsage.cpuSecondsWithoutJit(server.process().pid()) - before;
                    if (round > 0) {
                        cpu.add(workload.name, server.name(), seconds * 1e6 / count);
                        rates.add(workload.name, server.name(), rate / 1_000);
                    }
                }
            }
        }
        cpu.print("CPU-microseconds per command, without the JIT compiler");
        rates.print("thousand commands per second");
    }

    private void measureMemory(ServerProcess server, String measure, Callable<Long> usedBytes)
            throws Exception {
        call(server, "FLUSHALL SYNC");
        long before = usedBytes.call();
        try (var client = new InlineRedisClient(server)) {
            for (int first = 0; first < keys; first += LOAD_BATCH) {
                client.call(
                        IntStream.range(first, Math.min(keys, first + LOAD_BATCH))
                                .mapToObj(i -> "key:%012d %s".formatted(i, VALUE))
                                .collect(Collectors.joining(" ", "MSET ", "")));
            }
        }
        long after = usedBytes.call();
        System.out.printf(
                "%s with %s keys: %s %d MiB, %d bytes more per key; resident %d MiB%n",
                server.name(),
                call(server, "DBSIZE"),
                measure,
                after >> 20,
                (after - before) / keys,
                ProcessUsage.residentKiB(server.process().pid()) >> 10);
    }

    /// Takes the lower of two readings, since a snapshot adds garbage right after a collection.
    private long liveHeapBytes(ServerProcess node) throws IOException, InterruptedException {
        long first = ProcessUsage.heapBytesAfterGc(java, node.process().pid());
        while (isWritingSnapshot(node)) {
            Thread.sleep(WINDOW);
        }
        return Math.min(first, ProcessUsage.heapBytesAfterGc(java, node.process().pid()));
    }

    private static boolean isWritingSnapshot(ServerProcess node) throws IOException {
        return ProcessUsage.cpuSecondsByThread(node.process().pid()).keySet().stream()
                .anyMatch(thread -> thread.name().contains("snap"));
    }

    /// Times single writes while another client fills the log, which causes snapshots.
    private void measureSnapshots(RedisLoad load, ServerProcess node) throws IOException {
        Histogram during = new Histogram(3);
        Histogram between = new Histogram(3);
        Process filler =
                load.start(
                        node.port(),
                        "-c 1 -n " + Integer.MAX_VALUE,
                        List.of("SET", "filler", "f".repeat(16 << 10)));
        try (var client = new InlineRedisClient(node)) {
            long deadline = System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos();
            boolean wasWriting = false;
            int snapshots = 0;
            while (snapshots < rounds && System.nanoTime() < deadline) {
                Histogram window = timeWrites(client);
                boolean isWriting = isWritingSnapshot(node);
                (isWriting || wasWriting ? during : between).add(window);
                snapshots += wasWriting && !isWriting ? 1 : 0;
                wasWriting = isWriting;
            }
            print("during " + snapshots + " snapshots", during);
            print("between them", between);
        } finally {
            filler.destroyForcibly();
        }
    }

    private Histogram timeWrites(InlineRedisClient client) throws IOException {
        Histogram micros = new Histogram(3);
        long end = System.nanoTime() + WINDOW.toNanos();
        while (System.nanoTime() < end) {
            String command =
                    "SET key:%012d %s".formatted(ThreadLocalRandom.current().nextInt(keys), VALUE);
            long start = System.nanoTime();
            client.call(command);
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - start));
        }
        return micros;
    }

    private static void print(String when, Histogram micros) {
        System.out.printf(
                "%d writes %s: p50 %.1f, p99 %.1f, max %.1f ms%n",
                micros.getTotalCount(),
                when,
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99) / 1e3,
                micros.getMaxValue() / 1e3);
    }
}
