package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;

/// The `Hedge=50ms` filter: if a GET has no response after that delay, it is also sent to a second
/// instance, and the first response wins.
///
/// @param percent the maximum percentage of requests that are hedged
public record HedgeFilter(long afterMs, int percent) implements RouteFilter {

    static HedgeFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "after", "percent");
        args.required("after");
        long after = args.durationMs("after", 0);
        int percent = (int) args.number("percent", 10, 1, 100);
        args.rejectUnknown();
        return new HedgeFilter(Math.max(1, after), percent);
    }
}
