package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.plan.Clause;

/// `Hedge=50ms`: a GET without an answer after that time goes to a second instance, too; the first answer counts.
///
/// @param percent of all requests that may be doubled so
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
