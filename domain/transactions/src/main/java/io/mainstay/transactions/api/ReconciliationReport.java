package io.mainstay.transactions.api;

import java.util.List;

/// What a service says that it has done in a while, by the rows of its barrier. Times are spans, so
/// that clocks need not agree.
///
/// @param service as addresses of its branches begin: `lb://stock`
/// @param windowMs how long the while was
/// @param ageMs how long ago it ended
/// @param rows each call that did something
public record ReconciliationReport(String service, long windowMs, long ageMs, List<Row> rows) {

    /// Of one report.
    public static final int MAX_ROWS = 20_000;

    public ReconciliationReport {
        rows = List.copyOf(rows);
    }

    /// @param op what the branch was asked to do: `try`, `action`, `confirm`, `compensate`
    public record Row(String gid, String branch, String op) {}
}
