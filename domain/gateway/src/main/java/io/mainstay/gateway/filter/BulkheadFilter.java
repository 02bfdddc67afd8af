package io.mainstay.gateway.filter;

import io.mainstay.common.QualifiedName;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// The `Bulkhead=20, 100, 500ms` filter: limits the number of in-flight requests to the service,
/// the number of waiting requests, and the wait time. A slow service therefore cannot starve the
/// others.
///
/// @param name routes with the same name share the permits
public record BulkheadFilter(String name, int maxConcurrent, int maxWaiting, long waitMs)
        implements RouteFilter {

    static BulkheadFilter of(Clause clause, String routeId) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "most", "queue", "wait", "name");
        args.required("most");
        int maxConcurrent = (int) args.number("most", 0, 1, 1_000_000);
        int maxWaiting = (int) args.number("queue", 0, 0, 1_000_000);
        long wait = args.durationMs("wait", maxWaiting == 0 ? 0 : 1_000);
        String name = args.text("name");
        args.rejectUnknown();
        return new BulkheadFilter(
                name == null ? "route " + routeId : "name " + name,
                maxConcurrent,
                maxWaiting,
                wait);
    }

    /// Returns this filter with permits that only the namespace's routes share.
    public BulkheadFilter in(String namespace) {
        return new BulkheadFilter(
                QualifiedName.of(namespace, name), maxConcurrent, maxWaiting, waitMs);
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        BulkheadRegistry bulkheads = context.services().bulkheads();
        @SuppressWarnings("unchecked") // only this filter stores state under this key
        CompletableFuture<Boolean> permit = (CompletableFuture<Boolean>) context.state(this);
        if (permit == null) {
            CompletableFuture<Boolean> acquisition =
                    bulkheads.acquire(name, maxConcurrent, maxWaiting, waitMs);
            permit = acquisition;
            context.setState(this, acquisition);
            context.onEnd(
                    () -> {
                        if (!acquisition.complete(false) && acquisition.join()) {
                            bulkheads.release(name);
                        }
                    });
        }
        if (!permit.isDone()) {
            context.await(permit);
            return null;
        }
        return permit.join()
                ? null
                : DirectResponse.error(
                                503,
                                "bulkhead-full",
                                "Bulkhead full: %d requests to this service are in flight, and no slot became free within %d ms"
                                        .formatted(maxConcurrent, waitMs),
                                context.routeId())
                        .withHeader("Retry-After", "1");
    }
}
