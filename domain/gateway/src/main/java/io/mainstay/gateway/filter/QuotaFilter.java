package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.filter.LocalRateLimiter.Decision;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/// The `Quota=1000, 1h, header:X-User` filter: limits each caller's requests within a sliding
/// window.
///
/// @param key extracts the caller's key; all callers without a key share one quota
record QuotaFilter(long maxRequests, long windowMs, Function<GatewayRequest, @Nullable String> key)
        implements RouteFilter {

    static QuotaFilter of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "most", "window", "key");
        args.required("most");
        args.required("window");
        long maxRequests = args.number("most", 0, 1, 1_000_000_000);
        long window = args.durationMs("window", 0);
        String key = args.text("key", "address");
        args.rejectUnknown();
        if (window < 1) {
            throw args.invalid("window", "0", "a duration such as 10s or 1h");
        }
        return new QuotaFilter(maxRequests, window, KeyResolverFactory.of(key, settings));
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        String caller = key.apply(context.request());
        SharedRateLimiter.Outcome outcome =
                context.takeShared(
                        this,
                        () -> context.nextCounter("quota " + windowMs) + caller,
                        new RateLimit.SlidingWindow(maxRequests, windowMs));
        if (outcome == null) {
            return null;
        }
        Decision decision = outcome.decision();
        long resetSeconds = (decision.waitMs() + 999) / 1_000;
        RateLimitHeaders.add(
                context.extraResponseHeaders(),
                maxRequests,
                (windowMs + 999) / 1_000,
                decision.remaining(),
                resetSeconds);
        return decision.allowed()
                ? null
                : DirectResponse.error(
                                429,
                                "rate-limit",
                                "Quota exceeded: more than %d requests from one caller within %d s"
                                        .formatted(maxRequests, (windowMs + 999) / 1_000),
                                context.routeId())
                        .withHeader("Retry-After", Long.toString(resetSeconds));
    }
}
