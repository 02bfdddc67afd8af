package io.mainstay.bench.registry;

import io.mainstay.bench.stream.RegistryStreamConnection;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/// Opens one stream per simulated process and sends one heartbeat per second on each. Measures
/// memory per connection and CPU time per heartbeat.
///
/// The streaming protocol does not respond to heartbeats, so it is compared with a floor that only
/// reads. A second floor responds, and is the lower bound for a protocol with responses. The Eureka
/// heartbeats use the same number of connections.
final class StreamHeartbeatScenario implements RegistryScenario {

    private static final int SECONDS = 15;

    /// JIT compilation takes this long at ten thousand heartbeats per second, and must not count as
    /// heartbeat cost.
    private static final int WARM_UP_SECONDS = 30;

    private static final int SERVICES = 100;
    private static final String SERVICE = "STREAMS-";

    private final String java;
    private final String benchClasspath;
    private final Path workDirectory;
    private final int connections;

    /// @param connections slightly below the open file limit of the process
    StreamHeartbeatScenario(
            String java, String benchClasspath, Path workDirectory, int connections) {
        this.java = java;
        this.benchClasspath = benchClasspath;
        this.workDirectory = workDirectory;
        this.connections = connections;
    }

    @Override
    public String name() {
        return "streams";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%n%,d connections, one heartbeat per second each; on registries one instance per connection, in %d services%n",
                connections, SERVICES);
        int heartbeatBytes = RegistryStreamConnection.heartbeatBytes().length;
        try (RegistryTarget oneWayFloor = startFloor("floor, one way", 0);
                RegistryTarget respondingFloor = startFloor("floor, answered", heartbeatBytes)) {
            List<TargetResult> results = new ArrayList<>();
            results.add(new TargetResult(oneWayFloor));
            results.add(new TargetResult(respondingFloor));
            for (RegistryTarget target : RegistryScenario.registries(targets)) {
                // A heartbeat costs the default and the tuned Eureka server the same, so only the
                // tuned one is measured.
                if (target.streamPort() != 0 || target.name().equals(RegistryTarget.TUNED_NAME)) {
                    results.add(new TargetResult(target));
                }
            }
            for (int round = 0; round < rounds; round++) {
                for (TargetResult targetResult : results) {
                    if (!targetResult.overloaded) {
                        measure(targetResult, round == 0);
                    }
                    // Let the server process the closed connections before the next one is
                    // measured.
                    TimeUnit.SECONDS.sleep(3);
                }
            }
            print(results);
        }
    }

    private RegistryTarget startFloor(String name, int responseBytes) throws IOException {
        Path log = workDirectory.resolve(name.replaceAll("[^a-z]+", "-") + ".log");
        return RegistryTarget.startFloor(name, java, benchClasspath, responseBytes, log);
    }

    /// Records the CPU seconds per million heartbeats. In the first round, also records the memory
    /// per connection.
    private void measure(TargetResult targetResult, boolean firstRound) throws Exception {
        RegistryTarget target = targetResult.target;
        MemoryGrowth memory = new MemoryGrowth(target, firstRound);
        if (target.isRegistry() && target.streamPort() == 0) {
            measureEureka(targetResult, memory);
            return;
        }
        try (StreamHeartbeatLoad load = new StreamHeartbeatLoad()) {
            if (target.isRegistry()) {
                load.openStreams(target.streamPort(), connections);
                targetResult.memoryConnected = memory.perConnection(targetResult.memoryConnected);
                load.register(SERVICE, SERVICES);
            } else {
                load.openPlain(target.port(), connections);
            }
            load.runPaced(firstRound ? WARM_UP_SECONDS : 3);
            double before = target.cpuSeconds();
            long heartbeats = load.runPaced(SECONDS);
            double cpu = (target.cpuSeconds() - before) * 1e6 / heartbeats;
            targetResult.memoryRegistered = memory.perConnection(targetResult.memoryRegistered);
            if (load.closedConnections() > 0 || load.expiredLeases() > 0) {
                throw new InvalidRunException(
                        "%s closed %d connections and expired %d leases despite heartbeats"
                                .formatted(
                                        target.name(),
                                        load.closedConnections(),
                                        load.expiredLeases()));
            }
            if (target.isRegistry() && firstRound) {
                System.out.printf(
                        "each stream received %d bytes in total, including %.1f pings%n",
                        load.bytesIn() / connections, (double) load.pings() / connections);
            }
            targetResult.cpu.add(cpu);
        }
    }

    private void measureEureka(TargetResult targetResult, MemoryGrowth memory) throws Exception {
        RegistryTarget target = targetResult.target;
        IntFunction<String> app = number -> SERVICE + number % SERVICES;
        try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
            client.registerAll(app, 0, connections, 3600);
        }
        try (EurekaHeartbeatLoad load =
                new EurekaHeartbeatLoad(target.port(), connections, app, connections)) {
            ClosedLoopHeartbeatScenario.requireNoFailures(
                    target, load.runPaced(memory.enabled ? WARM_UP_SECONDS : 3));
            double before = target.cpuSeconds();
            EurekaHeartbeatLoad.Result result = load.runPaced(SECONDS);
            ClosedLoopHeartbeatScenario.requireNoFailures(target, result);
            targetResult.skipped += result.skipped();
            double cpu = (target.cpuSeconds() - before) * 1e6 / result.responses();
            targetResult.memoryRegistered = memory.perConnection(targetResult.memoryRegistered);
            targetResult.cpu.add(cpu);
        } catch (IOException e) {
            // The server closed connections or did not respond to a heartbeat for 10 s.
            targetResult.overloaded = true;
        }
    }

    private void print(List<TargetResult> results) {
        double floor = results.getFirst().median();
        System.out.printf(
                "%-24s %14s %9s %7s %9s %19s %19s%n",
                "",
                "CPU-s/million",
                "of floor",
                "cores",
                "skipped",
                "connection, bytes",
                "with instance");
        System.out.printf("%-67s %19s %19s%n", "", "heap + off-heap", "heap + off-heap");
        for (TargetResult targetResult : results) {
            double median = targetResult.median();
            if (targetResult.overloaded) {
                System.out.printf(
                        "%-24s could not keep up in a round%n", targetResult.target.name());
            }
            System.out.printf(
                    "%-24s %14.1f %9.2f %7.2f %,9d %19s %19s%n",
                    targetResult.target.name(),
                    median,
                    median / floor,
                    median * connections / 1e6,
                    targetResult.skipped,
                    targetResult.memoryConnected,
                    targetResult.memoryRegistered);
        }
        double node = results.get(2).median();
        GoalReporter.print(
                "one heartbeat per second on each connection costs at most twice the floor",
                node <= 2 * floor,
                "%.2f times the one-way floor, %.2f times the floor that responds"
                        .formatted(node / floor, node / results.get(1).median()));
        if (results.size() > 3) {
            double eureka = results.get(3).median();
            GoalReporter.print(
                    "and at most a fifth of Eureka's",
                    5 * node <= eureka,
                    "1/%.0f".formatted(eureka / node));
        }
    }

    /// The measurements of one server.
    private static final class TargetResult {
        private final RegistryTarget target;
        private final List<Double> cpu = new ArrayList<>();
        private String memoryConnected = "";
        private String memoryRegistered = "";
        private long skipped;
        private boolean overloaded;

        TargetResult(RegistryTarget target) {
            this.target = target;
        }

        /// Returns NaN if there is no measurement.
        double median() {
            return cpu.isEmpty()
                    ? Double.NaN
                    : ClosedLoopHeartbeatScenario.median(
                            cpu.stream().mapToDouble(one -> one).toArray());
        }
    }

    /// Measures the memory growth of a process per connection since this object was created.
    private final class MemoryGrowth {
        private final RegistryTarget target;
        private final boolean enabled;
        private final long heap;
        private final long resident;

        MemoryGrowth(RegistryTarget target, boolean enabled) throws Exception {
            this.target = target;
            this.enabled = enabled;
            heap = enabled ? ProcessUsage.heapBytesAfterGc(java, target.pid()) : 0;
            resident = enabled ? ProcessUsage.residentKiB(target.pid()) : 0;
        }

        String perConnection(String fallback) throws Exception {
            if (!enabled) {
                return fallback;
            }
            long heapGrowth = ProcessUsage.heapBytesAfterGc(java, target.pid()) - heap;
            long offHeapGrowth = (ProcessUsage.residentKiB(target.pid()) - resident) * 1024;
            return "%,d + %,d".formatted(heapGrowth / connections, offHeapGrowth / connections);
        }
    }
}
