package io.mainstay.gateway.filter;

import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.HttpStatuses;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The `CircuitBreaker` filter: after too many failures it stops calling the service for a while,
/// and a fallback path responds instead. It reads Resilience4j's settings and has the same
/// defaults.
///
/// @param name circuit breakers with the same name and namespace share their state
/// @param fallback the gateway path that serves the fallback; `null` to return the error to the
///     client
/// @param statuses the response statuses that count as failures
/// @param windowSize the number of recent calls in the sliding window
/// @param minCalls the number of calls needed before the failure rate is evaluated
/// @param failurePercent the failure rate above which the breaker opens
/// @param openMs how long the breaker stays open
/// @param halfOpenCalls the number of trial calls allowed in the half-open state
/// @param timeoutMs the time after which a call counts as failed; 0 for no timeout
public record CircuitBreakerFilter(
        String namespace,
        String name,
        @Nullable VariableTemplate fallback,
        Set<Integer> statuses,
        int windowSize,
        int minCalls,
        double failurePercent,
        long openMs,
        int halfOpenCalls,
        long timeoutMs)
        implements RouteFilter {

    private static final String SETTINGS = "resilience4j.circuitbreaker.";
    private static final String TIME_LIMITER_SETTINGS = "resilience4j.timelimiter.";

    static CircuitBreakerFilter of(Clause clause, String routeId, PlanSettings settings)
            throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "fallbackUri");
        String name = args.text("name", routeId);
        String fallback = args.text("fallbackUri");
        if (fallback != null && !fallback.matches("forward:/.*")) {
            throw args.invalid("fallbackUri", fallback, "forward:/path");
        }
        Set<Integer> statuses = new HashSet<>();
        for (String status : args.texts("statusCodes")) {
            int code = HttpStatuses.parse(status).orElse(0);
            if (code == 0) {
                throw args.invalid(
                        "statusCodes", status, "status codes, or names such as BAD_GATEWAY");
            }
            statuses.add(code);
        }
        args.flag("resumeWithoutError", false);
        args.rejectUnknown();
        int window = (int) number(settings, SETTINGS, name, "sliding-window-size", 100, 1, 10_000);
        return new CircuitBreakerFilter(
                NamespaceName.DEFAULT,
                name,
                fallback == null
                        ? null
                        : VariableTemplate.of(fallback.substring("forward:".length())),
                Set.copyOf(statuses),
                window,
                Math.min(
                        window,
                        (int)
                                number(
                                        settings,
                                        SETTINGS,
                                        name,
                                        "minimum-number-of-calls",
                                        100,
                                        1,
                                        10_000)),
                number(settings, SETTINGS, name, "failure-rate-threshold", 50, 0, 100),
                duration(settings, SETTINGS, name, "wait-duration-in-open-state", 60_000),
                (int)
                        number(
                                settings,
                                SETTINGS,
                                name,
                                "permitted-number-of-calls-in-half-open-state",
                                10,
                                1,
                                10_000),
                duration(settings, TIME_LIMITER_SETTINGS, name, "timeout-duration", 1_000));
    }

    public CircuitBreakerFilter in(String other) {
        return new CircuitBreakerFilter(
                other,
                name,
                fallback,
                statuses,
                windowSize,
                minCalls,
                failurePercent,
                openMs,
                halfOpenCalls,
                timeoutMs);
    }

    private static @Nullable String setting(
            PlanSettings settings, String prefix, String name, String key) {
        String instanceValue = settings.text(prefix + "instances." + name + "." + key);
        if (instanceValue != null) {
            return instanceValue;
        }
        String base = settings.text(prefix + "instances." + name + ".base-config", "default");
        String baseValue = settings.text(prefix + "configs." + base + "." + key);
        return baseValue != null ? baseValue : settings.text(prefix + "configs.default." + key);
    }

    private static double number(
            PlanSettings settings,
            String prefix,
            String name,
            String key,
            double defaultValue,
            double min,
            double max)
            throws BadClauseException {
        String text = setting(settings, prefix, name, key);
        try {
            double number = text == null ? defaultValue : Double.parseDouble(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a value that is out of range.
        }
        throw new BadClauseException(
                "%s of circuit breaker %s is '%s', allowed: %.0f to %.0f"
                        .formatted(key, name, text, min, max));
    }

    private static long duration(
            PlanSettings settings, String prefix, String name, String key, long defaultValue)
            throws BadClauseException {
        String text = setting(settings, prefix, name, key);
        return text == null
                ? defaultValue
                : io.mainstay.gateway.clause.QuantityParser.durationMs(
                        key + " of circuit breaker " + name, text);
    }

    /// Whether both open and close by the same thresholds. Routes that name one circuit breaker
    /// share its state, whatever their fallbacks and status codes.
    public boolean hasSameThresholds(CircuitBreakerFilter other) {
        return windowSize == other.windowSize
                && minCalls == other.minCalls
                && failurePercent == other.failurePercent
                && openMs == other.openMs
                && halfOpenCalls == other.halfOpenCalls;
    }

    /// Returns the fallback path with the captured `variables` filled in, or `null` if there is no
    /// fallback.
    public @Nullable String fallbackPath(Map<String, String> variables) {
        return fallback == null ? null : fallback.toPath(variables);
    }
}
