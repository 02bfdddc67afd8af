package io.mainstay.bench.amqp;

import java.util.ArrayList;
import java.util.List;

/// Fills a queue while it has no consumer, then drains it while it has no publisher.
///
/// @param size body size in bytes
/// @param perSecond backlog messages per second of the plan's load duration; 0 to use the plan's
///     backlog size
record BacklogScenario(String name, int size, int perSecond) implements AmqpScenario {

    private static final int DEFAULT_MESSAGES = 1_000_000;

    /// Slowest expected rate, which determines the timeout.
    private static final int MIN_PER_SECOND = 1_000;

    @Override
    public int loadsPerRound(BenchBrokerSet brokers) {
        return perSecond == 0 ? 0 : 2 * brokers.count();
    }

    @Override
    public void run(BenchBrokerSet brokers, Plan plan) throws Exception {
        List<BrokerTarget> targets = brokers.targets();
        PerfTestRunner perfTest = brokers.perfTest();
        int messages =
                perSecond == 0
                        ? (plan.backlog() == 0 ? DEFAULT_MESSAGES : plan.backlog())
                        : perSecond * plan.seconds();
        AmqpResultTable.printHeader(
                "%,d messages of %,d B: first published, then consumed".formatted(messages, size));
        // Filling and draining a large backlog takes minutes, so one round is enough.
        int rounds = perSecond == 0 ? 1 : plan.rounds();
        List<List<PerfTestResult>> fills = new ArrayList<>();
        List<List<PerfTestResult>> drains = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            fills.add(new ArrayList<>());
            drains.add(new ArrayList<>());
        }
        if (perSecond > 0) {
            for (BrokerTarget target : targets) {
                fill(target, perfTest, messages / 4);
                drain(target, perfTest, messages / 4);
                target.deleteQueues(List.of("bench"));
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < targets.size(); i++) {
                BrokerTarget target = targets.get(i);
                long before = target.server().residentKiB();
                fills.get(i).add(fill(target, perfTest, messages));
                long after = target.server().residentKiB();
                drains.get(i).add(drain(target, perfTest, messages));
                target.deleteQueues(List.of("bench"));
                System.out.printf(
                        "%-26s %-18s resident memory grew by %,d MiB%n",
                        "", target.name(), (after - before) / 1024);
            }
        }
        AmqpResultTable.printRows("publish", targets, fills);
        AmqpResultTable.printRows("consume, prefetch 1000", targets, drains);
    }

    private PerfTestResult fill(BrokerTarget target, PerfTestRunner perfTest, int messages)
            throws Exception {
        return perfTest.run(
                target,
                messages / MIN_PER_SECOND,
                messages,
                AmqpLoadShape.singleQueueArguments(
                        size,
                        1_000,
                        1_000,
                        "--consumers",
                        "0",
                        "--pmessages",
                        Integer.toString(messages)));
    }

    private PerfTestResult drain(BrokerTarget target, PerfTestRunner perfTest, int messages)
            throws Exception {
        return perfTest.run(
                target,
                messages / MIN_PER_SECOND,
                messages,
                AmqpLoadShape.singleQueueArguments(
                        size,
                        1_000,
                        1_000,
                        "--producers",
                        "0",
                        "--cmessages",
                        Integer.toString(messages)));
    }
}
