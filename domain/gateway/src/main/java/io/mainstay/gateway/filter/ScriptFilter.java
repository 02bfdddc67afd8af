package io.mainstay.gateway.filter;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.script.GatewayScript;
import io.mainstay.gateway.script.ScriptOutcome;
import io.mainstay.gateway.script.ScriptRun;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The filters `RequestScript` and `ResponseScript`, which run Lua. A script that fails denies the
/// request, or withholds the response.
final class ScriptFilter implements CustomFilter {

    private static final Logger LOG = LoggerFactory.getLogger(ScriptFilter.class);
    private static final long LOG_INTERVAL_MS = 10_000;
    private static final int MAX_LOGGED_CHARS = 300;

    private final GatewayScript script;
    private final boolean isForRequest;
    private volatile long loggedAtMs;

    /// A request script, with the memory that it holds while it waits.
    private static final class PendingScript {
        final ScriptRun run;
        final MemoryPool pool;
        long heldBytes;

        PendingScript(ScriptRun run, MemoryPool pool) {
            this.run = run;
            this.pool = pool;
        }

        boolean tryHold() {
            heldBytes = pool.tryAdd(run.heapBytes(), 0) ? run.heapBytes() : 0;
            return heldBytes > 0;
        }

        void release() {
            if (heldBytes > 0) {
                pool.release(heldBytes);
                heldBytes = 0;
            }
        }
    }

    private ScriptFilter(GatewayScript script, boolean isForRequest) {
        this.script = script;
        this.isForRequest = isForRequest;
    }

    static ScriptFilter of(Clause clause, @Nullable RouteDefinition owner)
            throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "source");
        boolean isForRequest = clause.name().equals("RequestScript");
        GatewayScript script =
                GatewayScript.of(
                        args,
                        isForRequest ? OwnedFilters.namespace(args, owner) : "",
                        isForRequest);
        args.rejectUnknown();
        return new ScriptFilter(script, isForRequest);
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        if (!isForRequest) {
            return null;
        }
        PendingScript pending = takePending(context);
        if (pending == null) {
            pending = new PendingScript(newRun(context, null), context.lookups().memory());
            context.onEnd(() -> takePending(context));
        }
        ScriptOutcome outcome = pending.run.resume();
        if (outcome instanceof ScriptOutcome.Waiting(var lookup)) {
            if (!pending.tryHold()) {
                return DirectResponse.error(
                        503,
                        "overload",
                        "The gateway has no memory for another waiting script",
                        context.routeId());
            }
            context.setState(this, pending);
            context.await(lookup);
            return null;
        }
        if (!pending.run.caller().equals(context.caller())) {
            context.caller(pending.run.caller());
        }
        context.addCacheVariant(pending.run.output());
        return responseFor(context, outcome);
    }

    private @Nullable PendingScript takePending(FilterContext context) {
        if (context.takeState(this) instanceof PendingScript pending) {
            pending.release();
            return pending;
        }
        return null;
    }

    @Override
    public void after(FilterContext context, GatewayResponse response) {
        DirectResponse replacement =
                isForRequest ? null : responseFor(context, newRun(context, response).resume());
        if (replacement != null) {
            context.extraResponseHeaders().forEach(replacement.fields()::add);
            throw new ResponseReplacedException(replacement);
        }
    }

    private ScriptRun newRun(FilterContext context, @Nullable GatewayResponse response) {
        return new ScriptRun(
                script, context.request(), response, context.caller(), context.lookups());
    }

    private @Nullable DirectResponse responseFor(FilterContext context, ScriptOutcome outcome) {
        return switch (outcome) {
            case ScriptOutcome.Passed _ -> null;
            case ScriptOutcome.Responded(int status, HeaderFields fields, byte[] body) ->
                    new DirectResponse(status, fields, body);
            case ScriptOutcome.Failed(int status, String reason) -> deny(context, status, reason);
            case ScriptOutcome.Waiting _ -> deny(context, 500, "a ResponseScript cannot wait");
        };
    }

    private DirectResponse deny(FilterContext context, int status, String reason) {
        long nowMs = context.request().nowMs();
        if (Math.abs(nowMs - loggedAtMs) >= LOG_INTERVAL_MS) {
            loggedAtMs = nowMs;
            LOG.warn(
                    "A {} script of route '{}' failed: {}",
                    isForRequest ? "request" : "response",
                    context.routeId(),
                    JsonStrings.quote(
                            reason.substring(0, Math.min(reason.length(), MAX_LOGGED_CHARS))));
        }
        return DirectResponse.error(
                status,
                "script-failed",
                "A script of this route failed; the node's log has the reason",
                context.routeId());
    }
}
