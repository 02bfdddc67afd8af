package io.mainstay.bench.amqp;

import java.util.List;

/// Measures one publisher on a queue without consumers.
final class PublishOnlyScenario implements AmqpScenario {

    private static final int SIZE = 1_024;
    private static final int WINDOW = 1_000;

    @Override
    public String name() {
        return "publish";
    }

    @Override
    public int loadsPerRound(BenchBrokerSet brokers) {
        return brokers.count();
    }

    @Override
    public void run(BenchBrokerSet brokers, Plan plan) throws Exception {
        AmqpResultTable.printHeader(
                "publish: 1 KiB, persistent, confirmed, one queue, no consumer");
        List<BrokerTarget> targets = brokers.targets();
        List<List<PerfTestResult>> all =
                SteadyLoadScenario.measure(
                        List.of("bench"),
                        AmqpLoadShape.singleQueueArguments(
                                SIZE, WINDOW, WINDOW, "--consumers", "0"),
                        targets,
                        brokers.perfTest(),
                        plan);
        AmqpResultTable.printRows("window 1000", targets, all);
        AmqpResultTable.printRatios(
                targets, all, new RawAppendBaseline(brokers.scratchFile()).perSecond(SIZE, WINDOW));
    }
}
