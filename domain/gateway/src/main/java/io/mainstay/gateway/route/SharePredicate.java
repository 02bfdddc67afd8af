package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.filter.KeyResolverFactory;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/// The `Share=10, cookie:user` predicate: matches a stable percentage of users, for canary
/// releases. The users matched at 10 % are also matched at 20 %. Without a key, it matches that
/// percentage of requests.
///
/// @param fraction 0 to 1
/// @param key extracts the user's key; `null` to decide per request
record SharePredicate(double fraction, @Nullable Function<GatewayRequest, @Nullable String> key)
        implements RoutePredicate {

    static SharePredicate of(Clause clause, PlanSettings settings) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "percent", "key");
        args.required("percent");
        long percent = args.number("percent", 0, 0, 100);
        String key = args.text("key");
        args.rejectUnknown();
        return new SharePredicate(
                percent / 100.0, key == null ? null : KeyResolverFactory.of(key, settings));
    }

    @Override
    public boolean test(GatewayRequest request) {
        if (key == null) {
            return request.randomValue() < fraction;
        }
        String userKey = key.apply(request);
        return userKey != null && hashToFraction(userKey) < fraction;
    }

    /// Hashes a key to a value between 0 and 1. Similar keys get unrelated values.
    private static double hashToFraction(String userKey) {
        long mixed = userKey.hashCode() * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        return ((mixed ^ (mixed >>> 32)) >>> 11) * 0x1.0p-53;
    }
}
