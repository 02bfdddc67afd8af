package io.mainstay.bench.everyday;

import io.mainstay.bench.log.KafkaBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs a modest mixed load on three nodes, and then each of its workloads on three servers of the
/// product that Mainstay replaces for it.
@Command(
        name = "everyday",
        description =
                "Compare three nodes under a modest mixed load with the servers they replace.",
        mixinStandardHelpOptions = true)
public final class EverydayBench implements Callable<Integer> {
    /// The unmeasured load after the warm-up, in which the JIT compiler works off its queue.
    private static final int SETTLE_SECONDS = 5;

    /// A load that takes this much longer than scheduled did not reach its rate.
    private static final double MAX_OVERRUN_SECONDS = 1;

    private static final List<String> SYSTEMS =
            Stream.concat(
                            Stream.of(EverydayReport.MAINSTAY),
                            Stream.of(WorkloadKind.values()).map(kind -> kind.peer))
                    .toList();

    @Mixin private DeploymentLauncher launcher = new DeploymentLauncher();

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "SYSTEM",
            description = "mainstay, eureka, rabbitmq, kafka, valkey, zookeeper (default: all)")
    private List<String> only = SYSTEMS;

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "WORKLOAD",
            description = "registry, queues, topics, keys, znodes (default: all)")
    private Set<WorkloadKind> workloads = EnumSet.allOf(WorkloadKind.class);

    @Option(
            names = "--warm-up",
            paramLabel = "REQUESTS",
            description = "Warm-up requests per operation (default: ${DEFAULT-VALUE})")
    private int warmUpRequests = 12_000;

    @Option(
            names = "--seconds",
            description = "Duration of the measured load (default: ${DEFAULT-VALUE})")
    private int seconds = 20;

    @Option(
            names = "--idle-seconds",
            description = "Duration of the idle phase (default: ${DEFAULT-VALUE})")
    private int idleSeconds = 10;

    private final EverydayReport report = new EverydayReport();
    private boolean isValid = true;

    @Override
    public Integer call() throws Exception {
        if (!SYSTEMS.containsAll(only) || seconds < 1 || idleSeconds < 1) {
            System.err.println("Durations must be at least 1, and --only must be among " + SYSTEMS);
            return 2;
        }
        List<WorkloadKind> peers =
                workloads.stream().filter(kind -> only.contains(kind.peer)).toList();
        List<String> missing =
                peers.stream().flatMap(kind -> launcher.findMissingPeer(kind).stream()).toList();
        if (!missing.isEmpty()) {
            missing.forEach(System.err::println);
            return 2;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(EverydayBench::killServers));
        Path directory = Files.createTempDirectory("mainstay-bench");
        System.out.println("Logs and data: " + directory);
        launcher.printConditions();
        if (only.contains(EverydayReport.MAINSTAY)) {
            run(
                    EverydayReport.MAINSTAY,
                    () -> launcher.startMainstay(List.copyOf(workloads), directory));
        }
        for (WorkloadKind kind : peers) {
            Path home = Files.createDirectory(directory.resolve(kind.peer));
            run(kind.peer, () -> launcher.startPeer(kind, home));
        }
        report.print(isValid && peers.size() == workloads.size());
        if (!isValid) {
            System.out.println("Invalid run: see the failures above, and the logs in " + directory);
            return 1;
        }
        System.out.println("All requests succeeded, and all messages arrived once and in order.");
        KafkaBench.deleteRecursively(directory);
        return 0;
    }

    /// A failure invalidates the run, but the other products are still measured.
    private void run(String system, Callable<Deployment> start) {
        printPhase(system, "starting");
        try (Deployment deployment = start.call();
                MixedLoad load = new MixedLoad()) {
            for (var ports : deployment.ports().entrySet()) {
                load.connect(ports.getKey(), ports.getValue());
            }
            printPhase(system, "warming up");
            load.warmUp(warmUpRequests);
            load.verify();
            load.run(SETTLE_SECONDS);
            measure(system, deployment.pids(), load);
        } catch (Exception e) {
            isValid = false;
            printPhase(system, "failed");
            e.printStackTrace();
            killServers();
        }
    }

    private void measure(String system, List<Long> pids, MixedLoad load) throws Exception {
        printPhase(system, "measuring processes " + pids);
        UsageSample loadStart = UsageSample.of(pids);
        report.addLatencies(system, load.run(seconds));
        UsageSample loadEnd = UsageSample.of(pids);
        printPhase(system, "idle");
        // Lets deferred replication and syncs finish.
        TimeUnit.SECONDS.sleep(2);
        UsageSample idleStart = UsageSample.of(pids);
        TimeUnit.SECONDS.sleep(idleSeconds);
        report.addUsage(system, loadStart, loadEnd, idleStart, UsageSample.of(pids));
        load.verify();
        double elapsed = loadEnd.secondsSince(loadStart);
        Workload.require(
                elapsed <= seconds + MAX_OVERRUN_SECONDS,
                "The load of %d s took %.1f s".formatted(seconds, elapsed));
    }

    private static void printPhase(String system, String phase) {
        System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), system, phase);
    }

    /// Kills the servers that a failed start or an interrupt has left.
    private static void killServers() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }
}
