package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.match.AntPathPredicate;
import io.mainstay.gateway.match.HostPattern;
import io.mainstay.gateway.match.PathPattern;
import io.mainstay.gateway.match.PredicateFactory;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The requests that a route may match, as far as the literal parts of its `Host` and `Path`
/// patterns tell. Two routes whose claims do not overlap never compete for a request.
///
/// @param hosts the labels that a host must end with, last label first; one list per pattern
/// @param paths the segments that a path must start with; one list per pattern
/// @param weightGroups the groups of its `Weight` predicates, whose routes share their requests
public record RouteClaim(
        List<List<String>> hosts, List<List<String>> paths, Set<String> weightGroups) {

    private static final List<List<String>> ANY = List.of(List.of());

    /// @throws BadClauseException if one of these predicates is invalid
    public static RouteClaim of(RouteDefinition route) throws BadClauseException {
        boolean isAnt =
                new PlanSettings(route.metadata()).text(AntPathPredicate.SYNTAX, "").equals("ant");
        List<List<String>> hosts = ANY;
        List<List<String>> paths = ANY;
        Set<String> weightGroups = new HashSet<>();
        // All predicates must match, so any one of a kind bounds the route.
        for (Clause clause : route.predicates()) {
            if (clause.name().equals("Host")) {
                hosts =
                        PredicateFactory.of(clause).hosts().stream()
                                .map(HostPattern::literalSuffix)
                                .toList();
            } else if (clause.name().equals("Path") && !isAnt) {
                paths =
                        PredicateFactory.of(clause).paths().stream()
                                .map(PathPattern::literalPrefix)
                                .toList();
            } else if (clause.name().equals("Weight")) {
                weightGroups.add(WeightGroups.groupOf(clause));
            }
        }
        return new RouteClaim(hosts, paths, weightGroups);
    }

    /// Returns whether the route may match every host and every path.
    public boolean isUnbounded() {
        return hosts.contains(List.<String>of()) && paths.contains(List.<String>of());
    }

    public boolean overlaps(RouteClaim other) {
        return (overlap(hosts, other.hosts) && overlap(paths, other.paths))
                || !Collections.disjoint(weightGroups, other.weightGroups);
    }

    /// Returns whether a list of one side is a prefix of a list of the other.
    private static boolean overlap(List<List<String>> left, List<List<String>> right) {
        for (List<String> a : left) {
            for (List<String> b : right) {
                int common = Math.min(a.size(), b.size());
                if (a.subList(0, common).equals(b.subList(0, common))) {
                    return true;
                }
            }
        }
        return false;
    }
}
