package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.KeyResolverFactory;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/// `Share=10, cookie:user`: holds for so many of a hundred users, always for the same ones; those
/// of 10 are among those of 20. Without a key for as many requests.
///
/// @param fraction 0 to 1
/// @param key `null`: each request by itself
record SharePredicate(double fraction, @Nullable Function<GatewayRequest, @Nullable String> key)
        implements RoutePredicate {

    static SharePredicate of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "percent", "key");
        args.required("percent");
        long percent = args.number("percent", 0, 0, 100);
        String key = args.text("key");
        args.rejectUnknown();
        return new SharePredicate(percent / 100.0, key == null ? null : KeyResolverFactory.of(key, settings));
    }

    @Override
    public boolean test(GatewayRequest request) {
        if (key == null) {
            return request.randomValue() < fraction;
        }
        String userKey = key.apply(request);
        return userKey != null && hashToFraction(userKey) < fraction;
    }

    /// Between 0 and 1, without a pattern in near names.
    private static double hashToFraction(String userKey) {
        long mixed = userKey.hashCode() * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        return ((mixed ^ (mixed >>> 32)) >>> 11) * 0x1.0p-53;
    }
}
