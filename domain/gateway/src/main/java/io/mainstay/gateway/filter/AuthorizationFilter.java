package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Authorizes an authenticated caller for a route: `RequireRole` (any of the roles), `RequireScope`
/// (all of the scopes) or `RequireClaim=name, regexp`. Must follow the filter that authenticates
/// the caller.
///
/// @param requirement the required role, scope or claim, for the error message
record AuthorizationFilter(Predicate<Caller> isAllowed, String requirement) implements RouteFilter {

    static AuthorizationFilter of(Clause clause) throws BadClauseException {
        if (clause.name().equals("RequireClaim")) {
            ClauseArguments args = ClauseArguments.of(clause, "name", "regexp");
            String name = args.required("name");
            args.required("regexp");
            Pattern pattern = args.pattern("regexp");
            args.rejectUnknown();
            return new AuthorizationFilter(
                    caller ->
                            pattern != null
                                    && caller.claim(name).stream()
                                            .anyMatch(value -> pattern.matcher(value).matches()),
                    "the claim " + name);
        }
        Set<String> required = new HashSet<>(ClauseArguments.list(clause));
        List<String> sorted = required.stream().sorted().toList();
        return clause.name().equals("RequireRole")
                ? new AuthorizationFilter(
                        caller -> caller.roles().stream().anyMatch(required::contains),
                        "the role " + String.join(" or ", sorted))
                : new AuthorizationFilter(
                        caller -> caller.scopes().containsAll(required),
                        "the scope " + String.join(" and ", sorted));
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        if (isAllowed.test(context.caller())) {
            return null;
        }
        return DirectResponse.error(
                403,
                "caller-forbidden",
                "Access denied: this route requires " + requirement,
                context.routeId());
    }
}
