package io.mainstay.gateway.service;

import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.kernel.group.FormatLevel;

import java.util.Set;
import java.util.stream.Stream;

/// Selects the format level of a route change: that of its newest filter, because a node can decode
/// a filter that it cannot build.
final class FilterLevels {

    private static final Set<String> SINCE_V0_4 =
            Set.of(
                    "ForwardAuth",
                    "RequestScript",
                    "ResponseScript",
                    "SelectInstances",
                    "StaticFiles");

    private FilterLevels() {}

    /// Returns the format level with which a command enters the log.
    static int levelOf(GatewayCommand command) {
        if (command instanceof GatewayCommand.ForgetNamespace) {
            return FormatLevel.V0_5;
        }
        return hasNewFilter(command) ? FormatLevel.V0_4 : GatewayCommand.LEVEL;
    }

    static Stream<Clause> filtersOf(RoutePlan plan) {
        return Stream.concat(
                plan.defaultFilters().stream(),
                plan.routes().stream().flatMap(route -> route.filters().stream()));
    }

    private static boolean hasNewFilter(GatewayCommand command) {
        Stream<Clause> filters =
                switch (command) {
                    case GatewayCommand.Replace(_, _, RoutePlan plan) -> filtersOf(plan);
                    case GatewayCommand.Put put -> put.route().filters().stream();
                    // These commands carry no filters.
                    case GatewayCommand.Remove _,
                            GatewayCommand.Restore _,
                            GatewayCommand.ForgetNamespace _ ->
                            Stream.empty();
                };
        return filters.map(Clause::name).anyMatch(SINCE_V0_4::contains);
    }
}
