package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;

/// The `StaticFiles=shop, index.html` filter: files take the place of the route's service. They are
/// read after all request filters, wherever this one is declared.
///
/// @param directory relative to the namespace's directory below `gateway.static-root`
/// @param fallback the page for a path without a file; empty for none
/// @param maxAgeMs how long a client may cache a file other than HTML
public record StaticFilesFilter(String namespace, String directory, String fallback, long maxAgeMs)
        implements RouteFilter {

    private static final long MAX_AGE_MS = Duration.ofDays(365).toMillis();

    static StaticFilesFilter of(Clause clause, @Nullable RouteDefinition owner)
            throws BadClauseException {
        if (owner == null || !TargetUrl.of(owner.uri(), true).scheme().equals("no")) {
            throw new BadClauseException(
                    "StaticFiles must be a filter of a route with uri: no://op");
        }
        ClauseArguments args = ClauseArguments.of(clause, "directory", "fallback");
        args.required("directory");
        StaticFilesFilter filter =
                new StaticFilesFilter(
                        OwnedFilters.namespace(args, owner),
                        relativePath(args, "directory"),
                        relativePath(args, "fallback"),
                        args.durationMs("maxAge", 0, 0, MAX_AGE_MS));
        args.rejectUnknown();
        return filter;
    }

    private static String relativePath(ClauseArguments args, String name)
            throws BadClauseException {
        String path = args.text(name, "");
        if (!path.isEmpty()
                && !Arrays.stream(path.split("/", -1)).allMatch(StaticFilesFilter::isServable)) {
            throw args.invalid(
                    name,
                    path,
                    "a relative path below gateway.static-root/NAMESPACE, in which no name starts with a dot");
        }
        return path;
    }

    /// Returns whether a decoded path segment names one entry of a directory, and not a hidden one.
    public static boolean isServable(String name) {
        return !name.isEmpty()
                && (!name.startsWith(".") || name.equals(".well-known"))
                && name.chars().noneMatch(c -> c < ' ' || c == '/' || c == '\\');
    }
}
