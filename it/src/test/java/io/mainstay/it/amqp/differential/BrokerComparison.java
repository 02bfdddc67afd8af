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

/// Does scripts at another broker and at a node and notes where they answer differently.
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
        // Where messages expire it may happen between two steps.
        int tries = script.settleMs() > 0 ? 3 : 1;
        do {
            difference = ScriptRunner.firstDifference(script, expected, ours);
        } while (!difference.isEmpty() && --tries > 0);
        // Where they do not say the same twice there is nothing to compare with.
        if (!ScriptRunner.firstDifference(script, expected, theirs).isEmpty()) {
            nondeterministic.incrementAndGet();
        } else if (!difference.isEmpty()) {
            differences.add(difference);
        } else if (script.settleMs() == 0) {
            transcripts.put(script.seed(), expected);
        }
    }

    /// Of each script that has one, the steps up to the first difference, and it.
    List<String> differences() {
        return differences;
    }

    /// Scripts to which the other broker did not give the same answers twice.
    int nondeterministicCount() {
        return nondeterministic.get();
    }

    /// What was answered alike, by seed, where time plays no part.
    Map<Long, List<StepOutcome>> transcripts() {
        return transcripts;
    }
}
