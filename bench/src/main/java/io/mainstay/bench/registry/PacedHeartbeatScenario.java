package io.mainstay.bench.registry;

import java.io.IOException;
import java.util.List;

/// Sends one heartbeat per instance per second, each over its own keep-alive connection. Thread
/// wake-ups dominate the cost here, not bytes.
final class PacedHeartbeatScenario implements RegistryScenario {

    private static final int SECONDS = 15;

    private final int instances;
    private final int connections;

    /// @param connections fewer than `instances` if the open file limit requires it
    PacedHeartbeatScenario(int instances, int connections) {
        this.instances = instances;
        this.connections = connections;
    }

    @Override
    public String name() {
        return "paced-" + instances;
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%n%,d instances, one heartbeat per second each, over %,d connections%n",
                instances, connections);
        double[][] cpu = new double[targets.size()][rounds];
        long[] skipped = new long[targets.size()];
        boolean[] overloaded = new boolean[targets.size()];
        for (RegistryTarget target : targets) {
            if (target.isRegistry()) {
                try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
                    client.registerAll(ClosedLoopHeartbeatScenario.APP, 0, instances, 3600);
                }
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < targets.size(); i++) {
                RegistryTarget target = targets.get(i);
                if (overloaded[i]) {
                    continue;
                }
                try (EurekaHeartbeatLoad load =
                        new EurekaHeartbeatLoad(
                                target.port(),
                                connections,
                                ClosedLoopHeartbeatScenario.APP,
                                instances)) {
                    ClosedLoopHeartbeatScenario.requireNoFailures(target, load.runPaced(2));
                    double before = target.cpuSeconds();
                    EurekaHeartbeatLoad.Result result = load.runPaced(SECONDS);
                    ClosedLoopHeartbeatScenario.requireNoFailures(target, result);
                    cpu[i][round] = (target.cpuSeconds() - before) * 1e6 / result.responses();
                    skipped[i] += result.skipped();
                } catch (IOException e) {
                    // The server closed connections or did not respond to a heartbeat for 10 s.
                    overloaded[i] = true;
                }
            }
        }
        double floor = ClosedLoopHeartbeatScenario.median(cpu[0]);
        System.out.printf(
                "%-24s %16s %10s %8s %8s%n",
                "server", "CPU-s/million", "of floor", "cores", "skipped");
        for (int i = 0; i < targets.size(); i++) {
            if (overloaded[i]) {
                System.out.printf("%-24s could not keep up%n", targets.get(i).name());
                continue;
            }
            double median = ClosedLoopHeartbeatScenario.median(cpu[i]);
            System.out.printf(
                    "%-24s %16.1f %10.2f %8.2f %,8d%n",
                    targets.get(i).name(),
                    median,
                    median / floor,
                    median * instances / 1e6,
                    skipped[i]);
        }
    }
}
