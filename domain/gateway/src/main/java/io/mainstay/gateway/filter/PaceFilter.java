package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The `Pace=10, 50` filter: a leaky bucket that forwards ten evenly spaced requests per second and
/// queues up to fifty.
///
/// @param key extracts the key of callers that are paced separately; `null` if all share one bucket
record PaceFilter(
        long rate, long maxWaiting, @Nullable Function<GatewayRequest, @Nullable String> key)
        implements RouteFilter {

    static PaceFilter of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "rate", "queue", "key");
        args.required("rate");
        long rate = args.number("rate", 0, 1, 1_000_000);
        long maxWaiting = args.number("queue", rate, 0, 100_000);
        String key = args.text("key");
        args.rejectUnknown();
        return new PaceFilter(
                rate, maxWaiting, key == null ? null : KeyResolverFactory.of(key, settings));
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        if (context.state(this) instanceof Boolean) {
            // The request has already waited for its slot.
            return null;
        }
        String caller = key == null ? "" : key.apply(context.request());
        SharedRateLimiter.Outcome outcome =
                context.takeShared(
                        this,
                        () -> context.nextCounter("pace") + caller,
                        new RateLimit.LeakyBucket(rate, maxWaiting));
        if (outcome == null) {
            return null;
        }
        if (!outcome.decision().allowed()) {
            return DirectResponse.error(
                            429,
                            "rate-limit",
                            "Rate limit exceeded: %d requests are already queued, and %d are forwarded per second"
                                    .formatted(maxWaiting, rate),
                            context.routeId())
                    .withHeader("Retry-After", "1");
        }
        long waitMs = outcome.decision().waitMs();
        if (waitMs > 0) {
            CompletableFuture<Boolean> slot =
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(true, waitMs, TimeUnit.MILLISECONDS);
            context.setState(this, true);
            context.await(slot);
        }
        return null;
    }
}
