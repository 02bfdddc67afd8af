package io.mainstay.it.gateway.differential;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Counts the requests for each predicate and filter, and how often each predicate matched. A run
/// proves nothing about a predicate unless it both matched and missed.
final class ClauseCoverage {

    /// The required number of matches, and of misses.
    private static final int ENOUGH = 20;

    private static final class Count {
        private boolean predicate;
        private int matched;
        private int missed;

        boolean isEnough() {
            return predicate ? matched >= ENOUGH && missed >= ENOUGH : matched >= ENOUGH;
        }

        @Override
        public String toString() {
            return predicate ? matched + " held, " + missed + " did not" : matched + " asked";
        }
    }

    private final Map<String, Count> names = new TreeMap<>();

    private static String name(String clause) {
        int end = clause.indexOf('=');
        return end < 0 ? clause : clause.substring(0, end);
    }

    /// @param clause the predicate or filter as written in the route file
    void recordRequest(String clause, boolean predicate, boolean matched) {
        Count count = names.computeIfAbsent(name(clause), _ -> new Count());
        count.predicate = predicate;
        if (matched || !predicate) {
            count.matched++;
        } else {
            count.missed++;
        }
    }

    boolean isEnough(String clause) {
        Count count = names.get(name(clause));
        return count != null && count.isEnough();
    }

    Collection<String> undercovered() {
        return names.entrySet().stream()
                .filter(one -> !one.getValue().isEnough())
                .map(one -> one.getKey() + ": " + one.getValue())
                .toList();
    }

    @Override
    public String toString() {
        return names.entrySet().stream()
                .map(one -> one.getKey() + ": " + one.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
