package io.mainstay.kernel.group;

import io.mainstay.kernel.timer.ClusterTime;
import io.mainstay.kernel.timer.RetentionClock;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A node's wall clock behind the production [ClusterTime]. The machine of one node in three or more
/// is stepped both ways, by seconds and by years, and keeps its error across restarts. No such step
/// may reach the services, so every workload's checks of deadlines cover them.
///
/// The small skew of the [SimScheduler.NodeClock] is added afterwards: it stands for what is left
/// of the differences between nodes.
final class SimClusterTime implements Clock {
    private static final long POLL_MS = 1_000;
    private static final long MAX_ERROR_MS = 300;
    private static final long[] STEPS_MS = {2_000, 45_000, 7_200_000, 400L * 86_400_000};

    private final KernelSimulation simulation;
    private final int node;
    private final Clock skewed;
    private final SplittableRandom random;
    private long errorMs;
    private ClusterTime time;

    SimClusterTime(KernelSimulation simulation, int node, Clock skewed, long seed) {
        this.simulation = simulation;
        this.node = node;
        this.skewed = skewed;
        this.random = new SplittableRandom(seed + node);
        simulation.scheduler.schedule(POLL_MS * SimScheduler.MS, this::tick);
    }

    private long trueMs() {
        return 1_700_000_000_000L + simulation.scheduler.now() / SimScheduler.MS;
    }

    /// A real node waits for the other clocks before it serves.
    void onStarted() {
        Clock machine =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return trueMs() + errorMs;
                    }

                    @Override
                    public long nanoTime() {
                        return simulation.scheduler.now();
                    }
                };
        time =
                new ClusterTime(
                        machine, new RetentionClock(RetentionClock.State.NONE, Duration.ZERO));
        time.setPeers(others().boxed().collect(Collectors.toSet()));
        others().forEach(this::sample);
    }

    private IntStream others() {
        return IntStream.rangeClosed(1, simulation.nodes).filter(other -> other != node);
    }

    private void sample(int other) {
        time.onSample(
                other,
                nanoTime(),
                trueMs() + simulation.node(other).time.errorMs,
                RetentionClock.UNKNOWN);
    }

    private void tick() {
        if (node == 2 && simulation.nodes >= 3) {
            long stepMs = STEPS_MS[random.nextInt(STEPS_MS.length)];
            errorMs = random.nextInt(-1, 2) * stepMs;
        }
        if (time != null) {
            others().filter(
                            other ->
                                    simulation.node(other).up
                                            && !simulation.network.isPartitioned(node, other))
                    .forEach(this::sample);
            time.update();
        }
        simulation.scheduler.schedule(POLL_MS * SimScheduler.MS, this::tick);
    }

    @Override
    public long wallMs() {
        long offMs = time.wallMs() - trueMs();
        SimChecker.require(
                Math.abs(offMs) <= MAX_ERROR_MS,
                "the time of node %d is off by %d ms, although a majority of the clocks is right",
                node,
                offMs);
        return skewed.wallMs() + offMs;
    }

    @Override
    public long nanoTime() {
        return skewed.nanoTime();
    }
}
