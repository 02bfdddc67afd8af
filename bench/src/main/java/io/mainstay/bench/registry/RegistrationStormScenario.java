package io.mainstay.bench.registry;

import java.util.List;

/// Registers all instances at once, as happens after an outage.
final class RegistrationStormScenario implements RegistryScenario {

    private static final int INSTANCES = 5_000;

    @Override
    public String name() {
        return "storm";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf("%n%,d instances register at once, 64 requests in flight%n", INSTANCES);
        List<RegistryTarget> registries = RegistryScenario.registries(targets);
        double[][] cpu = new double[registries.size()][rounds];
        double[][] seconds = new double[registries.size()][rounds];
        // The first round is the warm-up.
        for (int round = -1; round < rounds; round++) {
            for (int i = 0; i < registries.size(); i++) {
                RegistryTarget target = registries.get(i);
                try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
                    double before = target.cpuSeconds();
                    long start = System.nanoTime();
                    client.registerAll("STORM", 0, INSTANCES, 3600);
                    if (round >= 0) {
                        seconds[i][round] = (System.nanoTime() - start) / 1e9;
                        cpu[i][round] = (target.cpuSeconds() - before) * 1e6 / INSTANCES;
                    }
                }
            }
        }
        System.out.printf("%-24s %16s %16s%n", "server", "registrations/s", "CPU-s/million");
        for (int i = 0; i < registries.size(); i++) {
            System.out.printf(
                    "%-24s %,16.0f %16.1f%n",
                    registries.get(i).name(),
                    INSTANCES / ClosedLoopHeartbeatScenario.median(seconds[i]),
                    ClosedLoopHeartbeatScenario.median(cpu[i]));
        }
    }
}
