package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// The `Mirror=lb://orders-next, 10` filter: also sends a percentage of the requests to another
/// service. Its responses are discarded, and the client does not wait for them.
///
/// @param fraction the fraction of requests to mirror, 0 to 1
record MirrorFilter(TargetUrl target, double fraction) implements RouteFilter {

    /// Requests with a larger body are not mirrored.
    private static final int MAX_BODY_BYTES = 256 << 10;

    static MirrorFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "uri", "percent");
        TargetUrl target = TargetUrl.of(args.required("uri"), true);
        if (target.scheme().equals("forward") || target.scheme().equals("no")) {
            throw args.invalid(
                    "uri", target.toString(), "http://host:port, https://host, lb://service");
        }
        long percent = args.number("percent", 100, 0, 100);
        args.rejectUnknown();
        return new MirrorFilter(target, percent / 100.0);
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        // Weighted routes use the same random value, so use its low-order digits, which they
        // ignore.
        if (context.request().randomValue() * 1_000_003 % 1 >= fraction) {
            return null;
        }
        CompletableFuture<byte @Nullable []> body = context.body().bytes(MAX_BODY_BYTES);
        if (!body.isDone()) {
            context.await(body);
        } else if (body.join() != null) {
            context.mirrorTarget(target);
        }
        return null;
    }
}
