package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Whether a node is well, from its overview. A node that does not say so itself is judged by its raft groups.
///
/// @param state `HEALTHY`, `DEGRADED` or `NOT_SERVING`
record HealthSummary(String state, List<Problem> problems) {

    /// @param problem what is wrong and why
    /// @param advice what to do
    record Problem(String problem, String advice) {}

    static HealthSummary of(@Nullable Object overview) {
        if (CliJson.at(overview, "health.state") instanceof String state) {
            return new HealthSummary(
                    state,
                    CliJson.list(CliJson.at(overview, "health.problems"), "").stream()
                            .map(
                                    one ->
                                            new Problem(
                                                    TextTable.printableMessage(CliJson.member(one, "problem")),
                                                    TextTable.printableMessage(CliJson.member(one, "advice"))))
                            .toList());
        }
        boolean allLeaders =
                CliJson.list(overview, "groups").stream()
                        .allMatch(group -> "LEADER".equals(CliJson.member(group, "role")));
        return allLeaders
                ? new HealthSummary("HEALTHY", List.of())
                : new HealthSummary(
                        "NOT_SERVING",
                        List.of(
                                new Problem(
                                        "A raft group is unavailable",
                                        "Check the node's log.")));
    }

    boolean isHealthy() {
        return state.equals("HEALTHY");
    }

    boolean isServing() {
        return !state.equals("NOT_SERVING");
    }

    String displayState() {
        return switch (state) {
            case "HEALTHY" -> "healthy";
            case "DEGRADED" -> "degraded";
            case "NOT_SERVING" -> "not serving";
            default -> state;
        };
    }
}
