package io.mainstay.bench.kernel;

import org.HdrHistogram.Histogram;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Measures command throughput through the raft log: with one voter, alternating with the raw disk,
/// and with three voters. The results that matter are ratios and CPU seconds, because wall time on
/// a shared machine is unreliable.
@Command(
        name = "kernel",
        description =
                "Measure raft log throughput with one voter, compared with raw appends and syncs, and with three voters.",
        mixinStandardHelpOptions = true)
public final class KernelBench implements Callable<Integer> {

    private static final int KIB = 1024;

    @Option(
            names = "--dir",
            description = "Directory on the disk to measure (default: a new one in java.io.tmpdir)")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--rounds",
            description = "Number of rounds per shape (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 5;

    @Option(
            names = "--start-mib",
            description =
                    "Log size in MiB for the startup measurement; 0 skips it (default: ${DEFAULT-VALUE})")
    private int startMib = 1024;

    @Option(names = "--only", description = "Measure only shapes whose name contains this string")
    private String only = "";

    @Option(
            names = "--voters",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description =
                    "Also measure three voters in this process, connected over loopback (default: ${DEFAULT-VALUE})")
    private boolean voters = true;

    private record CommandShape(String name, int payloadBytes, int inFlight, int groups) {}

    private static final List<CommandShape> SHAPES =
            List.of(
                    new CommandShape("64 KiB x 32", 64 * KIB, 32, 1),
                    new CommandShape("1 KiB x 1", KIB, 1, 1),
                    new CommandShape("1 KiB x 64", KIB, 64, 1),
                    new CommandShape("1 KiB x 1,024", KIB, 1_024, 1),
                    new CommandShape("1 KiB x 1,024, 8 groups", KIB, 1_024, 8));

    @Override
    public Integer call() throws Exception {
        Path workDirectory = Files.createTempDirectory(directory, "mainstay-bench");
        try {
            try (RawDiskBaseline raw = new RawDiskBaseline(workDirectory.resolve("raw"));
                    SingleVoterKernel kernel =
                            new SingleVoterKernel(workDirectory.resolve("data"), 64L << 20)) {
                System.out.printf(
                        "standalone and idle: %.2f %% of a core%n",
                        100 * SingleVoterKernel.idleCores(TimeUnit.SECONDS.toNanos(seconds)));
                warmUp(kernel);
                measureThroughput(raw, kernel);
            }
            if (voters) {
                measureThreeVoters(workDirectory.resolve("voters"));
            }
            if (startMib > 0) {
                measureStartup(workDirectory.resolve("start"));
            }
            return 0;
        } finally {
            deleteRecursively(workDirectory);
        }
    }

    private static void warmUp(SingleVoterKernel kernel) throws InterruptedException {
        System.out.println("warming");
        kernel.run(KIB, 1_024, 8, TimeUnit.SECONDS.toNanos(5), new Histogram(3));
        kernel.run(64 * KIB, 32, 1, TimeUnit.SECONDS.toNanos(2), new Histogram(3));
    }

    private void measureThroughput(RawDiskBaseline raw, SingleVoterKernel kernel)
            throws IOException, InterruptedException {
        long nanos = TimeUnit.SECONDS.toNanos(seconds);
        System.out.printf(
                "%-24s %9s %10s %9s %8s %9s %9s %14s%n",
                "shape",
                "raw MB/s",
                "commands/s",
                "MB/s",
                "of raw",
                "p50 ms",
                "p99 ms",
                "CPU-s/million");
        for (CommandShape shape : SHAPES) {
            if (!shape.name.contains(only)) {
                continue;
            }
            double[] fractionOfRaw = new double[rounds];
            double[] cpu = new double[rounds];
            for (int round = 0; round < rounds; round++) {
                ThroughputResult ceiling =
                        raw.run(shape.payloadBytes * shape.inFlight, shape.payloadBytes, nanos);
                Histogram latency = new Histogram(3);
                ThroughputResult rate =
                        kernel.run(
                                shape.payloadBytes, shape.inFlight, shape.groups, nanos, latency);
                fractionOfRaw[round] = rate.megabytesPerSecond() / ceiling.megabytesPerSecond();
                cpu[round] = rate.cpuSecondsPerMillion();
                System.out.printf(
                        "%-24s %9.1f %,10.0f %9.1f %6.0f %% %9.2f %9.2f %14.2f%n",
                        shape.name,
                        ceiling.megabytesPerSecond(),
                        rate.perSecond(),
                        rate.megabytesPerSecond(),
                        100 * fractionOfRaw[round],
                        latency.getValueAtPercentile(50) / 1e6,
                        latency.getValueAtPercentile(99) / 1e6,
                        cpu[round]);
            }
            System.out.printf(
                    "%-24s median: %.0f %% of raw, %.2f CPU-s per million%n",
                    shape.name, 100 * median(fractionOfRaw), median(cpu));
        }
    }

    /// The three journals share one disk, which therefore handles three times the syncs of one
    /// voter.
    private void measureThreeVoters(Path data) throws IOException, InterruptedException {
        try (ThreeVoterCluster cluster = new ThreeVoterCluster(data)) {
            cluster.run(KIB, 1_024, TimeUnit.SECONDS.toNanos(5), new Histogram(3));
            System.out.printf(
                    "%-24s %10s %9s %9s %14s%n",
                    "three voters", "commands/s", "p50 ms", "p99 ms", "CPU-s/million");
            for (int inFlight : new int[] {1, 64, 1_024}) {
                for (int round = 0; round < rounds; round++) {
                    Histogram latency = new Histogram(3);
                    ThroughputResult rate =
                            cluster.run(KIB, inFlight, TimeUnit.SECONDS.toNanos(seconds), latency);
                    System.out.printf(
                            "%-24s %,10.0f %9.2f %9.2f %14.2f%n",
                            "1 KiB x %,d".formatted(inFlight),
                            rate.perSecond(),
                            latency.getValueAtPercentile(50) / 1e6,
                            latency.getValueAtPercentile(99) / 1e6,
                            rate.cpuSecondsPerMillion());
                }
            }
        }
    }

    private void measureStartup(Path data) throws IOException, InterruptedException {
        try (SingleVoterKernel kernel = new SingleVoterKernel(data, Long.MAX_VALUE)) {
            while (kernel.journalBytes() < (long) startMib << 20) {
                kernel.run(KIB, 1_024, 1, TimeUnit.MILLISECONDS.toNanos(200), new Histogram(3));
            }
        }
        long startNanos = System.nanoTime();
        double cpu = ThroughputResult.processCpuSeconds();
        try (SingleVoterKernel kernel = new SingleVoterKernel(data, Long.MAX_VALUE)) {
            System.out.printf(
                    "startup with %,d MiB of log and no snapshot: %.2f s, %.2f CPU-s%n",
                    kernel.journalBytes() >> 20,
                    (System.nanoTime() - startNanos) / 1e9,
                    ThroughputResult.processCpuSeconds() - cpu);
        }
    }

    private static void deleteRecursively(Path workDirectory) throws IOException {
        try (Stream<Path> paths = Files.walk(workDirectory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
