package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// The `SelectInstances=version, header:X-Version` filter: sends a request to the instances whose
/// label or metadata equals a key of the request.
///
/// @param defaultValue the value for a request without the key
record SelectInstancesFilter(
        String label,
        Function<GatewayRequest, @Nullable String> key,
        String defaultValue,
        Fallback fallback)
        implements RouteFilter {

    /// The instances for a value that no instance has.
    enum Fallback {
        NONE,
        DEFAULT,
        /// Those with the default value, or else all.
        ANY
    }

    static SelectInstancesFilter of(
            Clause clause, @Nullable RouteDefinition owner, PlanSettings settings)
            throws BadClauseException {
        if (owner != null
                && (!TargetUrl.of(owner.uri(), true).scheme().equals("lb")
                        || !LoadBalancingPolicy.servers(new PlanSettings(owner.metadata()))
                                .isEmpty())) {
            throw new BadClauseException(
                    "SelectInstances needs registered instances: a route to lb://service without list-of-servers");
        }
        ClauseArguments args = ClauseArguments.of(clause, "metadata", "key", "default", "fallback");
        String fallback = args.text("fallback", "any");
        if (!fallback.matches("none|default|any")) {
            throw args.invalid("fallback", fallback, "any, default, none");
        }
        SelectInstancesFilter filter =
                new SelectInstancesFilter(
                        args.required("metadata"),
                        KeyResolverFactory.of(args.required("key"), settings),
                        args.text("default", ""),
                        Fallback.valueOf(fallback.toUpperCase(Locale.ROOT)));
        args.rejectUnknown();
        return filter;
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        String requested = key.apply(context.request());
        String value = requested == null || requested.isEmpty() ? defaultValue : requested;
        context.addSelection(
                new InstanceSelection(
                        label,
                        fallback == Fallback.NONE ? List.of(value) : List.of(value, defaultValue),
                        fallback == Fallback.ANY));
        context.addCacheVariant(value);
        return null;
    }
}
