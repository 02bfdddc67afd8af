package io.mainstay.bench.amqp;

import io.mainstay.bench.kernel.RawDiskBaseline;

import org.HdrHistogram.Histogram;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/// Measures message latency at a fixed rate, the same for all brokers: half the throughput of the
/// slowest one. Messages follow a fixed schedule, so a broker pause delays every message that is
/// due during it. Each round also measures the disk's sync latency for [TailLatencyGoal].
final class AmqpLatencyScenario implements AmqpScenario {

    private static final AmqpLoadShape SHAPE =
            new AmqpLoadShape(1_024, AmqpLoadShape.Layout.Q1, 100, 100);

    private static final long SYNC_SAMPLE_NANOS = 2_000_000_000L;

    private final int perSecond;

    /// @param perSecond the publish rate; 0 for half the throughput of the slowest broker
    AmqpLatencyScenario(int perSecond) {
        this.perSecond = perSecond;
    }

    @Override
    public String name() {
        return "latency";
    }

    @Override
    public int loadsPerRound(BenchBrokerSet brokers) {
        return brokers.count() * (perSecond == 0 ? 2 : 1);
    }

    @Override
    public void run(BenchBrokerSet brokers, Plan plan) throws Exception {
        List<BrokerTarget> targets = brokers.targets();
        int rate =
                perSecond == 0 ? halfOfSlowestRate(targets, brokers.perfTest(), plan) : perSecond;
        System.out.printf(
                "%nlatency: 1 KiB, persistent, confirmed, one queue, fixed rate of %,d messages/s%n",
                rate);
        System.out.printf(
                "%-18s %10s %34s %34s%n",
                "broker", "CPU-s/mio", "delivery p50/99/99.9/max ms", "confirm p50/99/99.9/max ms");
        List<List<FixedRateAmqpLoad.Latencies>> all = new ArrayList<>();
        targets.forEach(target -> all.add(new ArrayList<>()));
        Histogram syncs = new Histogram(3);
        // Use one file for all rounds. Deleting a large file keeps the disk busy in the background,
        // which would slow the broker that is measured next.
        try (RawDiskBaseline disk = new RawDiskBaseline(brokers.scratchFile())) {
            for (int round = -1; round < plan.rounds(); round++) {
                if (round >= 0) {
                    syncs.add(disk.measureSyncLatency(SHAPE.bytes(), SYNC_SAMPLE_NANOS));
                }
                for (int i = 0; i < targets.size(); i++) {
                    FixedRateAmqpLoad load =
                            new FixedRateAmqpLoad(
                                    targets.get(i), SHAPE.bytes(), rate, SHAPE.prefetch());
                    FixedRateAmqpLoad.Latencies latencies =
                            load.run(round < 0 ? 3 : plan.seconds());
                    if (round >= 0) {
                        all.get(i).add(latencies);
                    }
                }
            }
        } finally {
            Files.deleteIfExists(brokers.scratchFile());
        }
        List<FixedRateAmqpLoad.Latencies> sums =
                all.stream().map(FixedRateAmqpLoad.Latencies::sum).toList();
        for (int i = 0; i < targets.size(); i++) {
            FixedRateAmqpLoad.Latencies sum = sums.get(i);
            System.out.printf(
                    "%-18s %10.1f %34s %34s%n",
                    targets.get(i).name(),
                    sum.cpuPerMillion(),
                    FixedRateAmqpLoad.formatPercentiles(sum.delivered()),
                    FixedRateAmqpLoad.formatPercentiles(sum.confirmed()));
        }
        System.out.printf(
                "%-18s %10s %34s  an fdatasync after each append of %,d bytes%n",
                "raw disk", "", FixedRateAmqpLoad.formatPercentiles(syncs), SHAPE.bytes());
        for (int i = 0; i < targets.size(); i++) {
            System.out.printf(
                    "%s, latency spikes%n  %s%n", targets.get(i).name(), sums.get(i).spikes());
        }
        printGoalVerdict(targets, sums, syncs);
    }

    private static void printGoalVerdict(
            List<BrokerTarget> targets, List<FixedRateAmqpLoad.Latencies> sums, Histogram syncs) {
        for (int classic = 0; classic < targets.size(); classic++) {
            if (targets.get(classic).name().equals(BrokerTarget.CLASSIC)) {
                TailLatencyGoal goal = new TailLatencyGoal(sums.get(classic), syncs);
                for (int i = 0; i < targets.size(); i++) {
                    if (targets.get(i).isMainstay()) {
                        System.out.println(
                                targets.get(i).name() + ": " + goal.verdict(sums.get(i)));
                    }
                }
            }
        }
    }

    private static int halfOfSlowestRate(List<BrokerTarget> targets, PerfTestRunner load, Plan plan)
            throws Exception {
        double slowest = Double.MAX_VALUE;
        for (List<PerfTestResult> rounds :
                SteadyLoadScenario.measure(
                        SHAPE.queues(),
                        SHAPE.arguments(),
                        targets,
                        load,
                        new Plan(plan.seconds(), 1, 0, 0, 0))) {
            slowest = Math.min(slowest, AmqpResultTable.median(rounds, PerfTestResult::sent));
        }
        return Math.max(1, (int) slowest / 2);
    }
}
