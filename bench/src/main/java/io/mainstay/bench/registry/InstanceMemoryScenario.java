package io.mainstay.bench.registry;

import java.util.List;

/// Measures the memory per additional instance, as the growth from 10,000 to 20,000 instances: on
/// the heap after a full GC, and in the whole process.
final class InstanceMemoryScenario implements RegistryScenario {

    private static final int FIRST_COUNT = 10_000;
    private static final int SECOND_COUNT = 20_000;

    private final String java;

    InstanceMemoryScenario(String java) {
        this.java = java;
    }

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%nMemory per instance, from %,d to %,d instances%n", FIRST_COUNT, SECOND_COUNT);
        System.out.printf(
                "%-24s %16s %22s%n", "server", "heap, bytes each", "off-heap, bytes each");
        for (RegistryTarget target : RegistryScenario.registries(targets)) {
            try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
                client.registerAll(ClosedLoopHeartbeatScenario.APP, 0, FIRST_COUNT, 3600);
                // Do one full fetch before both measurements, because cached responses count as
                // instance memory.
                client.fetchCompressed("/");
                long heapBefore = ProcessUsage.heapBytesAfterGc(java, target.pid());
                long residentBefore = ProcessUsage.residentKiB(target.pid());
                client.registerAll(
                        ClosedLoopHeartbeatScenario.APP, FIRST_COUNT, SECOND_COUNT, 3600);
                client.fetchCompressed("/");
                long heap = ProcessUsage.heapBytesAfterGc(java, target.pid()) - heapBefore;
                long resident = (ProcessUsage.residentKiB(target.pid()) - residentBefore) * 1024;
                System.out.printf(
                        "%-24s %,16d %,22d%n",
                        target.name(),
                        heap / (SECOND_COUNT - FIRST_COUNT),
                        resident / (SECOND_COUNT - FIRST_COUNT));
            }
        }
    }
}
