package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.HttpStatuses;
import io.mainstay.gateway.plan.Clause;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The `Retry` filter: defines when a request is retried. A retry goes to the next instance if
/// there is one.
///
/// @param retries the number of retries after the first attempt
/// @param statuses the response statuses that are retried; `series` selects them by their first
///     digit
/// @param methods the HTTP methods that may be retried
/// @param onFailure whether connection failures and timeouts are retried too
/// @param connectOnly whether `exceptions` names only failures to connect
/// @param firstBackoffMs the first backoff, or 0 to retry at once; each further backoff is `factor`
///     times longer, up to `maxBackoffMs`
/// @param jitter the fraction of a backoff that is randomized
public record RetryFilter(
        int retries,
        Set<Integer> statuses,
        Set<Integer> series,
        Set<String> methods,
        boolean onFailure,
        boolean connectOnly,
        long firstBackoffMs,
        long maxBackoffMs,
        long factor,
        double jitter)
        implements RouteFilter {

    static RetryFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args =
                ClauseArguments.of(
                        clause,
                        "retries",
                        "statuses",
                        "methods",
                        "backoff.firstBackoff",
                        "backoff.maxBackoff",
                        "backoff.factor",
                        "backoff.basedOnPreviousValue",
                        "jitter.randomFactor",
                        "timeout");
        int retries = (int) args.number("retries", 3, 1, 100);
        Set<Integer> statuses = new HashSet<>();
        for (String status : args.texts("statuses")) {
            int code = HttpStatuses.parse(status).orElse(0);
            if (code == 0) {
                throw args.invalid(
                        "statuses", status, "status codes, or names such as BAD_GATEWAY");
            }
            statuses.add(code);
        }
        Set<String> methods = new HashSet<>();
        args.texts("methods").forEach(method -> methods.add(method.toUpperCase(Locale.ROOT)));
        List<String> exceptions = args.texts("exceptions");
        boolean hasBackoff =
                args.text("backoff.firstBackoff") != null || args.text("backoff.factor") != null;
        long first = args.durationMs("backoff.firstBackoff", hasBackoff ? 5 : 0);
        RetryFilter retry =
                new RetryFilter(
                        retries,
                        Set.copyOf(statuses),
                        series(args),
                        methods.isEmpty() ? Set.of("GET") : Set.copyOf(methods),
                        (exceptions.isEmpty() && !args.has("exceptions"))
                                || exceptions.stream()
                                        .anyMatch(
                                                name ->
                                                        name.matches(
                                                                ".*(IO|Timeout|Connect|Throwable|\\.)Exception.*|.*Throwable")),
                        !exceptions.isEmpty()
                                && exceptions.stream()
                                        .allMatch(
                                                name ->
                                                        name.matches(
                                                                ".*Connect(Timeout)?Exception")),
                        first,
                        args.durationMs("backoff.maxBackoff", Long.MAX_VALUE),
                        args.number("backoff.factor", 2, 1, 100),
                        args.text("jitter.randomFactor") == null
                                ? 0
                                : args.ratio("jitter.randomFactor", 0.5));
        args.text("backoff.basedOnPreviousValue");
        args.durationMs("timeout", 0);
        args.rejectUnknown();
        return retry;
    }

    private static Set<Integer> series(ClauseArguments args) throws BadClauseException {
        List<String> names =
                List.of(
                        "INFORMATIONAL",
                        "SUCCESSFUL",
                        "REDIRECTION",
                        "CLIENT_ERROR",
                        "SERVER_ERROR");
        Set<Integer> series = new HashSet<>();
        for (String name : args.texts("series")) {
            int index = names.indexOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
            if (index < 0) {
                throw args.invalid("series", name, String.join(", ", names));
            }
            series.add(index + 1);
        }
        // An empty list disables retries by series; the default is 5xx.
        return !args.has("series") && series.isEmpty()
                ? Set.of(5)
                : Set.copyOf(new ArrayList<>(series));
    }

    public boolean isRetryable(String method) {
        return methods.contains(method);
    }

    public boolean isRetryable(int status) {
        return statuses.contains(status) || series.contains(status / 100);
    }

    /// Returns whether an attempt that got no response is retried.
    ///
    /// @param sent whether the service may have received the request
    public boolean isRetryableFailure(boolean sent) {
        return onFailure && !(sent && connectOnly);
    }

    /// Returns the backoff before a retry.
    ///
    /// @param retry 1 for the first retry
    /// @param random a random value from 0 to 1
    public long backoffMs(int retry, double random) {
        if (firstBackoffMs == 0) {
            return 0;
        }
        double backoff = Math.min(maxBackoffMs, firstBackoffMs * Math.pow(factor, retry - 1));
        return (long) (backoff * (1 + jitter * (random * 2 - 1)));
    }
}
