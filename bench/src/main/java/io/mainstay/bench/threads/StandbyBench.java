package io.mainstay.bench.threads;

import io.mainstay.bench.process.BenchPorts;
import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;

import org.HdrHistogram.Histogram;
import org.apache.kafka.common.utils.Utils;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Compares three nodes with and without the log archive, in alternating rounds. Then kills the
/// archiving cluster under load, and promotes its standby.
@Command(
        name = "standby",
        description =
                "Measure the cost of the log archive, and the loss and downtime of a failover to a standby.",
        mixinStandardHelpOptions = true)
public final class StandbyBench implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int FILL_MIB_PER_SECOND = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern RESTORE_POINT =
            Pattern.compile("\"restorePoint\"\\s*:\\s*\"([^\"]+)\"");

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--rate",
            description = "MiB per second of the bulk writer (default: ${DEFAULT-VALUE})")
    private int rate = 2;

    @Option(names = "--seconds", description = "Duration of a round (default: ${DEFAULT-VALUE})")
    private int seconds = 20;

    @Option(names = "--rounds", description = "Number of rounds (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--stored-mib",
            description = "Data that is added before the failover (default: ${DEFAULT-VALUE})")
    private int storedMib = 1_024;

    @Option(
            names = "--archive-parent",
            description =
                    "Directory in which the archive is created, to keep it off the nodes' disk (default: the temporary one)")
    private Path archiveParent = Path.of(System.getProperty("java.io.tmpdir"));

    private Path directory = Path.of("");
    private Path archive = Path.of("");

    /// A cluster with its clients.
    private static final class Site implements AutoCloseable {
        final MainstayBenchCluster cluster;
        final SmallWriteProbes probes;
        final BulkProducer bulk;

        Site(MainstayBenchCluster cluster) throws Exception {
            this.cluster = cluster;
            cluster.awaitBalanced();
            this.probes = new SmallWriteProbes(cluster);
            this.bulk = new BulkProducer(cluster, -1);
        }

        double cpuSeconds() throws IOException {
            double sum = 0;
            for (int node = 0; node < NODES; node++) {
                sum += ProcessUsage.cpuSecondsWithoutJit(cluster.pid(node));
            }
            return sum;
        }

        @Override
        public void close() {
            bulk.close();
            probes.close();
            cluster.close();
        }
    }

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || seconds < 1 || rounds < 1 || storedMib < 1) {
            System.err.println("--rate, --seconds, --rounds and --stored-mib must be at least 1");
            return 2;
        }
        directory = Files.createTempDirectory("mainstay-bench");
        archive = Files.createTempDirectory(archiveParent, "mainstay-archive");
        try (Site archiving = start("archiving", archiveSetting())) {
            try (Site plain = start("plain")) {
                compare(plain, archiving);
            }
            failOver(archiving);
        }
        Utils.delete(directory.toFile());
        Utils.delete(archive.toFile());
        return 0;
    }

    private String archiveSetting() {
        return "archive.directory=" + archive;
    }

    private Site start(String name, String... settings) throws Exception {
        return new Site(
                new MainstayBenchCluster(
                        NODES, java, serverClasspath, directory.resolve(name), settings));
    }

    private void compare(Site plain, Site archiving) throws Exception {
        RoundMedians warmUp = new RoundMedians();
        RoundMedians results = new RoundMedians();
        for (int round = 0; round <= rounds; round++) {
            measure(plain, "no archive", round == 0 ? warmUp : results);
            measure(archiving, "archive", round == 0 ? warmUp : results);
        }
        results.print("CPU in cores and latency in ms");
    }

    private void measure(Site site, String name, RoundMedians results) throws Exception {
        double before = site.cpuSeconds();
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Map<String, Histogram>> latencies =
                    thread.submit(() -> site.probes.run(seconds));
            site.bulk.run(rate, seconds);
            latencies
                    .get()
                    .forEach(
                            (kind, histogram) ->
                                    results.add(
                                            kind + " p99",
                                            name,
                                            histogram.getValueAtPercentile(99) / 1e6));
        }
        results.add("CPU of all nodes", name, (site.cpuSeconds() - before) / seconds);
    }

    private void failOver(Site site) throws Exception {
        Process follower = launch("follow", "restore", "--follow");
        try {
            await(directory.resolve("standby/standby/follow.lock"), follower);
            double mib = 0;
            while (mib < storedMib) {
                mib += site.bulk.run(FILL_MIB_PER_SECOND, 1);
            }
            site.bulk.run(rate, seconds);
            Instant killed = Instant.now();
            for (int node = 0; node < NODES; node++) {
                site.cluster.kill(node);
            }
            long startNanos = System.nanoTime();
            int exitCode = launch("promote", "promote", "-o", "json").waitFor();
            String output = Files.readString(directory.resolve("promote.log"));
            Matcher point = RESTORE_POINT.matcher(output);
            if (exitCode != 0 || !point.find()) {
                throw new IOException("The promotion failed: " + output);
            }
            await(directory.resolve("standby/listeners.json"), follower);
            System.out.printf(
                    "%nfailover with %.0f MiB more stored: %.1f s of writes lost, serving %.1f s after the start of promote%n",
                    mib,
                    Duration.between(Instant.parse(point.group(1)), killed).toMillis() / 1e3,
                    (System.nanoTime() - startNanos) / 1e9);
        } finally {
            follower.destroyForcibly().waitFor();
        }
    }

    private Process launch(String log, String... arguments) throws IOException {
        List<String> command = ServerJvm.withFixedHeap(java).command(serverClasspath);
        command.add("io.mainstay.server.Main");
        command.addAll(List.of(arguments));
        command.addAll(
                List.of("--data", directory.resolve("standby").toString(), "-X", archiveSetting()));
        command.addAll(BenchPorts.anyFreePorts());
        command.addAll(List.of("-X", "peer.port=0"));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log + ".log").toFile())
                .start();
    }

    private void await(Path file, Process writer) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!Files.exists(file)) {
            if (!writer.isAlive() || System.nanoTime() - deadline > 0) {
                throw new IOException(
                        "The standby has not written %s; see its log".formatted(file));
            }
            Thread.sleep(50);
        }
    }
}
