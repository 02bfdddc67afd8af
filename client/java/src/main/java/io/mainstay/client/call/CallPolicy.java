package io.mainstay.client.call;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.stream.Collectors;

/// The timeouts, retries, bulkhead, circuit breaker and fallback for calls to one service, as
/// configured on its gateway route.
///
/// @param totalMs the timeout for all attempts together; 0 for none
/// @param connectMs the connect timeout of each attempt; 0 for none
/// @param answerMs the timeout for the response headers of each attempt; 0 for none
/// @param retries the max number of retries after the first attempt
/// @param statuses the statuses to retry, as a code (`503`) or a first digit (`5`)
/// @param methods the HTTP methods that may be retried
/// @param pauseMs the backoff before the first retry
/// @param mostPauseMs the max backoff
/// @param factor the multiplier applied to the backoff for each further retry
/// @param retryPercent the retry budget, as a percentage of all calls; 0 for unlimited
/// @param mostRunning the max number of concurrent calls; 0 for unlimited
/// @param mostWaiting the max number of calls that wait for a bulkhead permit
/// @param waitMs the max wait for a bulkhead permit
/// @param failures the statuses that count as failures, in the format of `statuses`
/// @param window the circuit breaker's sliding window, in calls; 0 disables the breaker
/// @param least the min number of calls before the breaker can open
/// @param failurePercent the failure rate at which the breaker opens
/// @param openMs the time for which the breaker stays open
/// @param fallback the response to use when the service fails; `null` to propagate the failure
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

    /// The route's static response for calls that fail.
    ///
    /// @param type the `Content-Type` of the body
    public record Fallback(int status, String type, String body) {}

    private static final Set<String> SERVER_ERRORS = Set.of("5");

    /// The empty policy: no timeouts, retries or limits.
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

    /// @param response the node's response, a flat object of numbers and strings; missing fields get
    ///     the values of [#NONE]
    static CallPolicy of(String response) {
        JsonObject json = JsonParser.parseString(response).getAsJsonObject();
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

    private static @Nullable Fallback fallback(JsonObject json) {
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

    private static long number(JsonObject json, String name) {
        return json.get(name) instanceof JsonPrimitive value ? value.getAsLong() : 0;
    }

    private static String string(JsonObject json, String name, String defaultValue) {
        return json.get(name) instanceof JsonPrimitive value ? value.getAsString() : defaultValue;
    }

    private static Set<String> stringSet(JsonObject json, String name, Set<String> defaultValue) {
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

    /// Whether a response with this status counts as a failure of the service.
    public boolean isFailure(int status) {
        return matchesStatus(failures, status);
    }

    private static boolean matchesStatus(Set<String> patterns, int status) {
        return patterns.contains(Integer.toString(status))
                || patterns.contains(Integer.toString(status / 100));
    }

    /// @param retry the number of the retry, starting at 1
    long pauseMs(int retry) {
        return (long) Math.min(mostPauseMs, pauseMs * Math.pow(factor, retry - 1));
    }
}
