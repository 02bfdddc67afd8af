package io.mainstay.it.amqp.differential;

import java.util.ArrayList;
import java.util.List;

/// Runs whole scripts.
final class ScriptRunner {

    private ScriptRunner() {}

    /// Runs the script against the reference broker and returns its outcomes.
    static List<StepOutcome> outcomes(AmqpScript script, BrokerEndpoint broker) throws Exception {
        List<StepOutcome> responses = new ArrayList<>();
        try (ScriptClient client = new ScriptClient(broker, script)) {
            for (ScriptStep step : script.steps()) {
                responses.add(client.runStep(step, script.settleMs()));
            }
        } finally {
            ScriptClient.clean(broker, script);
        }
        return responses;
    }

    /// Runs the script up to the first step whose outcome is not the expected one.
    ///
    /// @return a readable report of the steps so far and both outcomes; empty if nothing differs
    static String firstDifference(
            AmqpScript script, List<StepOutcome> expected, BrokerEndpoint broker) throws Exception {
        try (ScriptClient client = new ScriptClient(broker, script)) {
            for (int i = 0; i < expected.size(); i++) {
                StepOutcome response = client.runStep(script.steps().get(i), expected.get(i));
                if (!response.equals(expected.get(i))) {
                    return difference(script, expected, i, response);
                }
            }
            return "";
        } finally {
            ScriptClient.clean(broker, script);
        }
    }

    private static String difference(
            AmqpScript script, List<StepOutcome> expected, int at, StepOutcome response) {
        StringBuilder text = new StringBuilder();
        text.append("script ").append(script.seed()).append(' ').append(script.modes());
        for (int i = 0; i < at; i++) {
            text.append("\n> ").append(script.steps().get(i));
            expected.get(i).lines().forEach(line -> text.append("\n    ").append(line));
        }
        text.append("\n> ").append(script.steps().get(at)).append("\n  theirs:");
        expected.get(at).lines().forEach(line -> text.append("\n    ").append(line));
        text.append("\n  ours:");
        response.lines().forEach(line -> text.append("\n    ").append(line));
        return text.append('\n').toString();
    }
}
