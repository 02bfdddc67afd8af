package io.mainstay.server.health;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.codec.Encoded;
import io.mainstay.head.base.status.ProblemJson;

import java.util.List;
import java.util.stream.Stream;

/// A problem that one node has found, as it is sent to the others.
///
/// @param count the number of affected objects
/// @param examples the first of those objects
@Encoded
record HealthFinding(
        String code,
        boolean isNodeScoped,
        String problem,
        String advice,
        long count,
        List<String> examples) {

    private static final int MAX_EXAMPLES = 5;
    private static final int MAX_EXAMPLE_CHARS = 300;

    static HealthFinding of(HealthChecks.Registration check, List<String> subjects) {
        return new HealthFinding(
                check.code(),
                check.isNodeScoped(),
                check.problem(),
                check.advice(),
                subjects.size(),
                subjects.stream().limit(MAX_EXAMPLES).map(HealthFinding::truncate).toList());
    }

    static HealthFinding ofNode(ProblemJson problem) {
        return new HealthFinding(
                problem.code(), true, problem.problem(), problem.advice(), 0, List.of());
    }

    private static String truncate(String subject) {
        return subject.length() <= MAX_EXAMPLE_CHARS
                ? subject
                : subject.substring(0, MAX_EXAMPLE_CHARS) + "...";
    }

    /// Merges the finding of another node. After a failover both may briefly name the same objects.
    HealthFinding merge(HealthFinding other) {
        List<String> added =
                other.examples.stream().filter(each -> !examples.contains(each)).toList();
        long duplicates = other.examples.size() - added.size();
        return new HealthFinding(
                code,
                isNodeScoped,
                problem,
                advice,
                count + other.count - duplicates,
                Stream.concat(examples.stream(), added.stream()).limit(MAX_EXAMPLES).toList());
    }

    ProblemJson toJson(String prefix, boolean withSubjects) {
        if (!withSubjects) {
            return new ProblemJson(code, prefix + problem, advice);
        }
        String named = examples.isEmpty() ? "" : ": " + String.join(", ", examples);
        String more = count > examples.size() ? " and " + (count - examples.size()) + " more" : "";
        return new ProblemJson(code, prefix + problem + named + more, advice);
    }
}
