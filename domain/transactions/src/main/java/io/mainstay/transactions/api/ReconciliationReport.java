package io.mainstay.transactions.api;

import java.util.List;

/// A service's report of the calls that it executed in a time window, taken from its barrier table:
/// the table in its own database that records each branch call to make it idempotent. Times are
/// durations, so clocks need not be synchronized.
///
/// @param service the prefix of its branch addresses, such as `lb://stock`
/// @param windowMs the length of the window
/// @param ageMs the time since the window ended
/// @param rows one for each call that had an effect
public record ReconciliationReport(String service, long windowMs, long ageMs, List<Row> rows) {

    /// The limit per report.
    public static final int MAX_ROWS = 20_000;

    public ReconciliationReport {
        rows = List.copyOf(rows);
    }

    /// @param op the requested operation: `try`, `action`, `confirm` or `compensate`
    public record Row(String gid, String branch, String op) {}
}
