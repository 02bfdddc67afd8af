package io.mainstay.bench.amqp;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// Runs loads of a fixed duration, with publishers and consumers active at the same time.
///
/// @param floor whether to include the null broker in all loads, not only in those with large
///     bodies
record SteadyLoadScenario(String name, List<AmqpLoadShape> shapes, boolean floor)
        implements AmqpScenario {

    /// Body size at which a broker spends most of its time copying.
    private static final int LARGE_BYTES = 65_536;

    /// Duration of the load before the first round. It warms up the code paths that this shape is
    /// the first to use.
    private static final int WARM_UP_SECONDS = 5;

    static SteadyLoadScenario of(String name, boolean floor, String... patterns) {
        List<AmqpLoadShape> shapes = new ArrayList<>();
        for (String pattern : patterns) {
            AmqpLoadShape.matching(pattern).stream()
                    .filter(shape -> !shapes.contains(shape))
                    .forEach(shapes::add);
        }
        return new SteadyLoadScenario(name, shapes, floor);
    }

    @Override
    public int loadsPerRound(BenchBrokerSet brokers) {
        int loads = 0;
        for (AmqpLoadShape shape : shapes) {
            loads += brokers.count() + (includesFloor(shape) ? 1 : 0);
        }
        return loads;
    }

    private boolean includesFloor(AmqpLoadShape shape) {
        return floor || shape.bytes() >= LARGE_BYTES;
    }

    @Override
    public void run(BenchBrokerSet brokers, Plan plan) throws Exception {
        AmqpResultTable.printHeader(name + ": persistent, confirmed; size/queues/window/prefetch");
        RawAppendBaseline raw = new RawAppendBaseline(brokers.scratchFile());
        for (AmqpLoadShape shape : shapes) {
            List<BrokerTarget> targets =
                    includesFloor(shape) ? brokers.targetsWithFloor() : brokers.targets();
            List<List<PerfTestResult>> all =
                    measure(shape.queues(), shape.arguments(), targets, brokers.perfTest(), plan);
            AmqpResultTable.printRows(shape.name(), targets, all);
            AmqpResultTable.printRatios(targets, all, raw.perSecond(shape.bytes(), shape.window()));
        }
    }

    /// Warms up each target with one load, then runs the rounds. Each round measures the targets
    /// one after another.
    ///
    /// @return the results by target, then by round
    static List<List<PerfTestResult>> measure(
            List<String> queues,
            List<String> arguments,
            List<BrokerTarget> targets,
            PerfTestRunner perfTest,
            AmqpScenario.Plan plan)
            throws Exception {
        List<List<PerfTestResult>> all = new ArrayList<>();
        for (BrokerTarget target : targets) {
            all.add(new ArrayList<>());
            runOnce(target, queues, arguments, perfTest, Math.min(WARM_UP_SECONDS, plan.seconds()));
        }
        for (int round = 0; round < plan.rounds(); round++) {
            for (int i = 0; i < targets.size(); i++) {
                all.get(i)
                        .add(runOnce(targets.get(i), queues, arguments, perfTest, plan.seconds()));
            }
        }
        return all;
    }

    static PerfTestResult runOnce(
            BrokerTarget target,
            List<String> queues,
            List<String> arguments,
            PerfTestRunner perfTest,
            int seconds)
            throws IOException, InterruptedException, TimeoutException {
        List<String> timed = new ArrayList<>(arguments);
        timed.addAll(List.of("--time", Integer.toString(seconds)));
        PerfTestResult result = perfTest.run(target, seconds, 0, timed);
        target.deleteQueues(queues);
        return result;
    }
}
