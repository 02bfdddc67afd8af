package io.mainstay.kernel.group;

import io.mainstay.platform.sim.TestScale;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// Runs the seeds of a simulation. The property `mainstay.seeds` sets their number, and
/// `mainstay.seed` picks a single one. With both, `mainstay.seed` is the first, so that a long run
/// can be split.
public final class SimulationRunner {

    /// Multiplies the number of seeds in a long run.
    private static final int SEED_MULTIPLIER = TestScale.of(1, 4, 40);

    private SimulationRunner() {}

    /// Runs three voters under all faults at once.
    ///
    /// @param test module, class and method, for the command that replays a failing seed
    /// @param seeds the number of seeds that a long run multiplies; a default run has one
    public static void run(String test, int seeds, Supplier<SimWorkload> workload) {
        run(test, seeds, 3, FaultMix::allFaults, workload, PlantedBug.NONE);
    }

    /// Runs the given number of nodes under the given faults.
    ///
    /// @param nodes voters; 1 or 3
    public static void run(
            String test,
            int seeds,
            int nodes,
            Supplier<FaultMix> mix,
            Supplier<SimWorkload> workload) {
        run(test, seeds, nodes, mix, workload, PlantedBug.NONE);
    }

    /// Runs seeds, starting at 1, until one fails.
    ///
    /// @return the message of the first failure; `null` if all pass
    public static @Nullable String firstFailure(
            int seeds, int nodes, Supplier<FaultMix> mix, Supplier<SimWorkload> workload) {
        return firstFailure(1, seeds, nodes, mix, workload);
    }

    /// Like the overload above, but starts at seed `first` and wraps around.
    public static @Nullable String firstFailure(
            int first,
            int seeds,
            int nodes,
            Supplier<FaultMix> mix,
            Supplier<SimWorkload> workload) {
        for (int tried = 0; tried < seeds; tried++) {
            int seed = 1 + (first - 1 + tried) % seeds;
            try {
                KernelSimulation.run(seed, nodes, mix.get(), workload.get(), PlantedBug.NONE);
            } catch (SimulationFailure found) {
                return "seed %d: %s".formatted(seed, found.getMessage());
            }
        }
        return null;
    }

    /// @param test module, class and method, for the command that replays a failing seed
    /// @param seeds the number of seeds that a long run multiplies; a default run has one
    static SimChecker.Counts run(
            String test,
            int seeds,
            int nodes,
            Supplier<FaultMix> mix,
            Supplier<SimWorkload> workload,
            PlantedBug plant) {
        long begin = Long.getLong("mainstay.seed", 0);
        int usual = SEED_MULTIPLIER > 1 ? SEED_MULTIPLIER * seeds : 1;
        int count = Integer.getInteger("mainstay.seeds", begin > 0 ? 1 : usual);
        long first = begin > 0 ? begin : 1;
        SimChecker.Counts total = new SimChecker.Counts();
        long events = 0;
        long simulatedMs = 0;
        long cpu = cpuNanos();
        for (long seed = first; seed < first + count; seed++) {
            try {
                KernelSimulation.Report report =
                        KernelSimulation.run(seed, nodes, mix.get(), workload.get(), plant);
                total.add(report.counts());
                events += report.events();
                simulatedMs += report.simulatedMs();
            } catch (SimulationFailure e) {
                throw new SimulationFailure(
                        "seed %d: %s%nto play it again: ./mainstay test --seed %d -pl %s -am -Dtest=%s"
                                .formatted(
                                        seed,
                                        e.getMessage(),
                                        seed,
                                        test.substring(0, test.indexOf(' ')),
                                        test.substring(test.indexOf(' ') + 1)),
                        e);
            }
        }
        if (count >= 10 && plant == PlantedBug.NONE) {
            FaultMix faults = mix.get();
            boolean crashes = faults.killMs > 0 || faults.powerMs > 0;
            SimChecker.require(
                    total.acknowledged + total.submitted > 200L * count
                            && (!crashes || total.powerCuts + total.kills > count)
                            && total.reads > count,
                    "too little happened to say anything: %s",
                    total);
        }
        System.out.printf(
                "%s: %,d seeds, %,d s simulated, %,d events, %.1f CPU-seconds: %s%n",
                test, count, simulatedMs / 1000, events, (cpuNanos() - cpu) / 1e9, total);
        return total;
    }

    private static long cpuNanos() {
        return java.lang.management.ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
