package io.mainstay.it.amqp.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs scripts against a reference broker and a node, and records where their outcomes differ.
final class BrokerComparison {

    private static final int PARALLELISM = 4;

    private final BrokerEndpoint theirs;
    private final BrokerEndpoint ours;
    private final Map<Long, List<StepOutcome>> transcripts = new ConcurrentSkipListMap<>();
    private final AtomicInteger nondeterministic = new AtomicInteger();
    private final List<String> differences = Collections.synchronizedList(new ArrayList<>());

    BrokerComparison(BrokerEndpoint theirs, BrokerEndpoint ours) {
        this.theirs = theirs;
        this.ours = ours;
    }

    void compare(List<AmqpScript> scripts) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM)) {
            List<Future<?>> running = new ArrayList<>();
            for (AmqpScript script : scripts) {
                running.add(
                        threads.submit(
                                () -> {
                                    compare(script);
                                    return null;
                                }));
            }
            for (Future<?> one : running) {
                one.get();
            }
        }
    }

    private void compare(AmqpScript script) throws Exception {
        List<StepOutcome> expected = ScriptRunner.outcomes(script, theirs);
        String difference = "";
        // Retry scripts with expiring messages, because a message may expire between two steps.
        int tries = script.settleMs() > 0 ? 3 : 1;
        do {
            difference = ScriptRunner.firstDifference(script, expected, ours);
        } while (!difference.isEmpty() && --tries > 0);
        // There is nothing to compare with if the reference broker does not repeat its own
        // outcomes.
        if (!ScriptRunner.firstDifference(script, expected, theirs).isEmpty()) {
            nondeterministic.incrementAndGet();
        } else if (!difference.isEmpty()) {
            differences.add(difference);
        } else if (script.settleMs() == 0) {
            transcripts.put(script.seed(), expected);
        }
    }

    /// Returns, for each script that differed, its steps up to and including the first difference.
    List<String> differences() {
        return differences;
    }

    /// Returns the number of scripts whose outcomes the reference broker did not repeat.
    int nondeterministicCount() {
        return nondeterministic.get();
    }

    /// Returns the outcomes of the scripts that matched and do not depend on time, by seed.
    Map<Long, List<StepOutcome>> transcripts() {
        return transcripts;
    }
}
