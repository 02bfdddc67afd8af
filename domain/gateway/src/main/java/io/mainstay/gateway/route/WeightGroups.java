package io.mainstay.gateway.route;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.Clause;

import java.util.HashMap;
import java.util.Map;

/// Creates the `Weight=group, weight` predicates. Each request matches one route of a group, chosen
/// in proportion to its weight.
final class WeightGroups {

    private static final class Group {
        long sum;
    }

    private final Map<String, Group> groups = new HashMap<>();

    static String groupOf(Clause clause) throws BadClauseException {
        return group(arguments(clause));
    }

    private static ClauseArguments arguments(Clause clause) throws BadClauseException {
        return ClauseArguments.of(clause, "weight.group", "weight.weight");
    }

    private static String group(ClauseArguments args) throws BadClauseException {
        return args.text("weight.group", args.text("group", ""));
    }

    /// Creates a predicate, which is valid only after all routes have been added.
    RoutePredicate of(Clause clause) throws BadClauseException {
        ClauseArguments args = arguments(clause);
        String group = group(args);
        String weightArgument = args.text("weight.weight") == null ? "weight" : "weight.weight";
        long weight = args.number(weightArgument, -1, 0, 1_000_000_000);
        args.rejectUnknown();
        if (group.isEmpty() || weight < 0) {
            throw new BadClauseException("Weight needs a group and a weight: Weight=group1, 8");
        }
        Group weights = groups.computeIfAbsent(group, _ -> new Group());
        long from = weights.sum;
        long to = from + weight;
        weights.sum = to;
        return request -> {
            double drawn = request.randomValue() * weights.sum;
            return drawn >= from && drawn < to;
        };
    }
}
