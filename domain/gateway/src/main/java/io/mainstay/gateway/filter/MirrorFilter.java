package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// `Mirror=lb://orders-next, 10`: a copy of some requests goes to another service, too. Its answers
/// are thrown away, and nobody waits for them.
///
/// @param fraction 0 to 1
record MirrorFilter(TargetUrl target, double fraction) implements RouteFilter {

    /// Larger bodies are not copied.
    private static final int MAX_BODY_BYTES = 256 << 10;

    static MirrorFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "uri", "percent");
        TargetUrl target = TargetUrl.of(args.required("uri"), true);
        if (target.scheme().equals("forward") || target.scheme().equals("no")) {
            throw args.invalid("uri", target.toString(), "http://host:port, https://host, lb://service");
        }
        long percent = args.number("percent", 100, 0, 100);
        args.rejectUnknown();
        return new MirrorFilter(target, percent / 100.0);
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        // The request's lot decides among weighted routes, too: a part of it that they do not look
        // at.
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
