package io.mainstay.gateway.match;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// A `Path` predicate in Ant syntax, as used by Zuul's ignored patterns: `**` may appear anywhere.
///
/// These patterns block requests, so a path is compared decoded, and without empty segments, `.`
/// and matrix parameters: another spelling of the same path must not pass.
public final class AntPathPredicate implements RoutePredicate {

    /// The metadata key whose value `ant` selects this syntax for a route.
    public static final String SYNTAX = "path-syntax";

    private final List<List<String>> patterns;

    private AntPathPredicate(List<List<String>> patterns) {
        this.patterns = patterns;
    }

    public static AntPathPredicate of(Clause clause) throws BadClauseException {
        List<List<String>> patterns = new ArrayList<>();
        for (String pattern : ClauseArguments.list(clause)) {
            if (pattern.matches("(?s).*\\{[^}]*:.*")) {
                throw new BadClauseException(
                        "the path '" + pattern + "' has a regular expression, allowed: ?, *, **");
            }
            patterns.add(segments(pattern.replaceAll("\\{[^}]*}", "*")));
        }
        return new AntPathPredicate(List.copyOf(patterns));
    }

    private static List<String> segments(String path) {
        return Stream.of(path.split("/", -1))
                .filter(segment -> !segment.isEmpty() && !segment.equals("."))
                .toList();
    }

    @Override
    public boolean test(GatewayRequest request) {
        List<String> path = segments(request.tokens().joinFrom(0));
        return patterns.stream()
                .anyMatch(
                        pattern -> matches(pattern, path, "**", AntPathPredicate::matchesSegment));
    }

    private static boolean matchesSegment(String pattern, String segment) {
        return pattern.indexOf('?') < 0 && pattern.indexOf('*') < 0
                ? pattern.equals(segment)
                : matchesWildcards(pattern, segment);
    }

    /// Matches text against a pattern with `*` and `?`.
    public static boolean matchesWildcards(String pattern, String text) {
        return matches(
                pattern.codePoints().boxed().toList(),
                text.codePoints().boxed().toList(),
                (int) '*',
                (wanted, found) -> wanted == '?' || wanted.equals(found));
    }

    /// Backtracks to the last wildcard only, which suffices and needs no recursion.
    private static <T> boolean matches(
            List<T> pattern, List<T> text, T wildcard, BiPredicate<T, T> elementMatches) {
        int p = 0;
        int t = 0;
        int lastWildcard = -1;
        int resume = 0;
        while (t < text.size()) {
            if (p < pattern.size() && pattern.get(p).equals(wildcard)) {
                lastWildcard = p++;
                resume = t;
            } else if (p < pattern.size() && elementMatches.test(pattern.get(p), text.get(t))) {
                p++;
                t++;
            } else if (lastWildcard >= 0) {
                p = lastWildcard + 1;
                t = ++resume;
            } else {
                return false;
            }
        }
        return pattern.subList(p, pattern.size()).stream().allMatch(wildcard::equals);
    }
}
