package io.mainstay.client.call;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// How calls to one service are made, as its route in the gateway says.
///
/// @param totalMs for all attempts together; 0: for ever
/// @param connectMs for a connection, and `answerMs` for the head of an answer, in each attempt; 0: for ever
/// @param retries beside the first attempt
/// @param statuses answers that are tried again, as numbers or by their first digit: `503`, `5`
/// @param methods that may be repeated
/// @param pauseMs before the first retry; each further one is `factor` times longer, up to `mostPauseMs`
/// @param retryPercent of all calls that may be sent again; 0: all
/// @param mostRunning calls at once; 0: any number
/// @param mostWaiting for a place, up to `waitMs`
/// @param failures answers that count as failures, written as `statuses` are
/// @param window of the circuit breaker, in calls; 0: there is none
/// @param least calls before it judges
/// @param failurePercent from which on it opens, for `openMs`
/// @param fallback what is answered where the service fails; `null`: the failure is told
public record CallPolicy(
        long totalMs,
        long connectMs,
        long answerMs,
        int retries,
        Set<String> statuses,
        Set<String> methods,
        long pauseMs,
        long mostPauseMs,
        int factor,
        int retryPercent,
        int mostRunning,
        int mostWaiting,
        long waitMs,
        Set<String> failures,
        int window,
        int least,
        int failurePercent,
        long openMs,
        @Nullable Fallback fallback) {

    /// An answer that the route has for times when the service has none.
    ///
    /// @param type of its body, as `Content-Type`
    public record Fallback(int status, String type, String body) {}

    private static final Set<String> SERVER_ERRORS = Set.of("5");

    /// Calls are made as they are.
    public static final CallPolicy NONE =
            new CallPolicy(
                    0,
                    0,
                    0,
                    0,
                    Set.of(),
                    Set.of(),
                    0,
                    0,
                    1,
                    0,
                    0,
                    0,
                    0,
                    SERVER_ERRORS,
                    0,
                    0,
                    0,
                    0,
                    null);

    /// @param json a flat object of numbers and texts, as the node answers; what it does not say is as in [#NONE]
    static CallPolicy of(String json) {
        return new CallPolicy(
                number(json, "totalMs"),
                number(json, "connectMs"),
                number(json, "answerMs"),
                (int) number(json, "retries"),
                stringSet(json, "statuses", Set.of()),
                stringSet(json, "methods", Set.of()),
                number(json, "pauseMs"),
                number(json, "mostPauseMs"),
                (int) Math.max(1, number(json, "factor")),
                (int) number(json, "retryPercent"),
                (int) number(json, "mostRunning"),
                (int) number(json, "mostWaiting"),
                number(json, "waitMs"),
                stringSet(json, "failures", SERVER_ERRORS),
                (int) number(json, "window"),
                (int) number(json, "least"),
                (int) number(json, "failurePercent"),
                number(json, "openMs"),
                fallback(json));
    }

    private static @Nullable Fallback fallback(String json) {
        int status = (int) number(json, "fallbackStatus");
        return status == 0
                ? null
                : new Fallback(
                        status,
                        string(json, "fallbackType", ""),
                        new String(
                                Base64.getDecoder().decode(string(json, "fallbackBody", "")),
                                StandardCharsets.UTF_8));
    }

    private static long number(String json, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":(\\d{1,18})").matcher(json);
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }

    private static String string(String json, String name, String defaultValue) {
        Matcher found = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(json);
        return found.find() ? found.group(1) : defaultValue;
    }

    private static Set<String> stringSet(String json, String name, Set<String> defaultValue) {
        String joined = string(json, name, "?");
        return joined.equals("?")
                ? defaultValue
                : Arrays.stream(joined.split(","))
                        .filter(word -> !word.isEmpty())
                        .collect(Collectors.toUnmodifiableSet());
    }

    boolean isRetryable(String method) {
        return methods.contains(method);
    }

    boolean isRetryable(int status) {
        return matchesStatus(statuses, status);
    }

    /// Whether an answer counts as a failure of the service.
    public boolean isFailure(int status) {
        return matchesStatus(failures, status);
    }

    private static boolean matchesStatus(Set<String> patterns, int status) {
        return patterns.contains(Integer.toString(status))
                || patterns.contains(Integer.toString(status / 100));
    }

    /// @param retry 1 for the first
    long pauseMs(int retry) {
        return (long) Math.min(mostPauseMs, pauseMs * Math.pow(factor, retry - 1));
    }
}
