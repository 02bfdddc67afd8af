package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The health of a node, parsed from the admin API's overview response.
///
/// @param state `HEALTHY`, `DEGRADED` or `NOT_SERVING`
record HealthSummary(String state, List<Problem> problems) {

    /// @param problem the symptom and its cause
    /// @param advice the remedy
    record Problem(String problem, String advice) {}

    static HealthSummary of(@Nullable Object overview) {
        if (!(CliJson.at(overview, "health.state") instanceof String state)) {
            throw new CliException(ExitCode.FAILED, "unexpected response: it has no health state");
        }
        return new HealthSummary(
                state,
                CliJson.list(CliJson.at(overview, "health.problems"), "").stream()
                        .map(
                                one ->
                                        new Problem(
                                                TextTable.printableMessage(
                                                        CliJson.member(one, "problem")),
                                                TextTable.printableMessage(
                                                        CliJson.member(one, "advice"))))
                        .toList());
    }

    boolean isHealthy() {
        return state.equals("HEALTHY");
    }

    boolean isServing() {
        return !state.equals("NOT_SERVING");
    }

    String displayState() {
        return switch (state) {
            case "HEALTHY" ->
                    problems.isEmpty() ? "healthy" : "serving, with problems in the cluster";
            case "DEGRADED" -> "degraded";
            case "NOT_SERVING" -> "not serving";
            default -> state;
        };
    }
}
