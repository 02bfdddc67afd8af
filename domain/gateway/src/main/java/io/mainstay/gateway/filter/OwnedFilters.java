package io.mainstay.gateway.filter;

import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/// Creates the filters that reach the services, keys or files of a namespace, and so depend on who
/// declared them.
///
/// A route's filter is confined to the route's namespace. A default filter has its own namespace on
/// every route, or a team could pass it with a service or key of its own.
public final class OwnedFilters {

    private static final Set<String> NAMES =
            Set.of(
                    "ForwardAuth",
                    "RequestScript",
                    "ResponseScript",
                    "SelectInstances",
                    "StaticFiles");

    private OwnedFilters() {}

    public static boolean includes(Clause clause) {
        return NAMES.contains(clause.name());
    }

    /// @param owner the route that declares the filter; `null` for a default filter
    public static RouteFilter of(
            Clause clause, @Nullable RouteDefinition owner, PlanSettings settings)
            throws BadClauseException {
        return switch (clause.name()) {
            case "ForwardAuth" -> ForwardAuthFilter.of(clause, owner);
            case "RequestScript", "ResponseScript" -> ScriptFilter.of(clause, owner);
            case "SelectInstances" -> SelectInstancesFilter.of(clause, owner, settings);
            case "StaticFiles" -> StaticFilesFilter.of(clause, owner);
            default -> throw new IllegalArgumentException(clause.name());
        };
    }

    static String namespace(ClauseArguments args, @Nullable RouteDefinition owner)
            throws BadClauseException {
        String namespace =
                owner == null
                        ? args.text("namespace", NamespaceName.DEFAULT)
                        : new PlanSettings(owner.metadata())
                                .text("namespace", NamespaceName.DEFAULT);
        if (!NamespaceName.isValid(namespace)) {
            throw args.invalid("namespace", namespace, NamespaceName.RULE);
        }
        return namespace;
    }
}
