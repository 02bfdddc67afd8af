package io.mainstay.gateway.service;

import io.mainstay.common.Result;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps filters out of the log until every node knows them.
///
/// An older node can decode any filter, but not build it. It would keep its previous routes, and so
/// serve a route without the check that was just added.
final class FilterLevels {

    private static final Set<String> SINCE_V0_4 =
            Set.of(
                    "ForwardAuth",
                    "RequestScript",
                    "ResponseScript",
                    "SelectInstances",
                    "StaticFiles");

    /// The reason for rejecting a filter during a rolling upgrade.
    record UpgradePending() implements Result.Reason {
        @Override
        public Result.Kind kind() {
            return Result.Kind.UNAVAILABLE;
        }

        @Override
        public String code() {
            return kind().code();
        }
    }

    private FilterLevels() {}

    /// Returns the format level with which a command enters the log.
    static int levelOf(GatewayCommand command) {
        return newFilters(command).isEmpty() ? GatewayCommand.LEVEL : FormatLevel.V0_4;
    }

    static <T> Result<T> rejection(GatewayCommand command) {
        return new Result.Rejected<>(
                new UpgradePending(),
                "Routes cannot use %s until the upgrade is complete: once all nodes run this release, run 'mainstay cluster finalize'"
                        .formatted(String.join(", ", newFilters(command))));
    }

    static Stream<Clause> filtersOf(RoutePlan plan) {
        return Stream.concat(
                plan.defaultFilters().stream(),
                plan.routes().stream().flatMap(route -> route.filters().stream()));
    }

    private static List<String> newFilters(GatewayCommand command) {
        Stream<Clause> filters =
                switch (command) {
                    case GatewayCommand.Replace(_, _, RoutePlan plan) -> filtersOf(plan);
                    case GatewayCommand.Put put -> put.route().filters().stream();
                    // A stored version has passed this check, and the level never falls.
                    case GatewayCommand.Remove _, GatewayCommand.Restore _ -> Stream.empty();
                };
        return filters.map(Clause::name).filter(SINCE_V0_4::contains).distinct().toList();
    }
}
