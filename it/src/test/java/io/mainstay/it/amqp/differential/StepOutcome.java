package io.mainstay.it.amqp.differential;

import java.util.ArrayList;
import java.util.List;

/// The client-visible outcome of one step.
///
/// @param result the direct response
/// @param seen the events and the state after the step: deliveries, returns, closes, and the counts
///     of every queue
record StepOutcome(String result, List<String> seen) {

    StepOutcome {
        seen = List.copyOf(seen);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("= " + result);
        seen.forEach(line -> lines.add("| " + line));
        return lines;
    }

    @Override
    public String toString() {
        return String.join("\n", lines());
    }
}
