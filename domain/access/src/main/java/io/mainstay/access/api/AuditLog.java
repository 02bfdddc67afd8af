package io.mainstay.access.api;

import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.platform.real.SystemClock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.regex.Pattern;

/// Writes changes and denials to the logger `audit`, one line each: `ACTION by USER: OUTCOME`.
/// Callers pass no secrets. Thread-safe.
public final class AuditLog {

    private static final Logger LOG = LoggerFactory.getLogger("audit");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\\p{Cf}\\u2028\\u2029]");

    /// Limit on the description of a denied request, whose names the client chooses.
    private static final int MAX_DENIED_CHARS = 500;

    /// The logger is shared by the whole process, so its limit does not use a node's clock.
    private static final Clock CLOCK = new SystemClock();

    private static final DenialRateLimiter DENIALS =
            new DenialRateLimiter(
                    count -> LOG.info("Denials not recorded because of the rate limit: {}", count));

    private AuditLog() {}

    /// @param user empty for an anonymous caller
    public static void log(String user, String action, Object outcome) {
        if (LOG.isInfoEnabled()) {
            LOG.info(
                    "{} by {}: {}",
                    sanitize(action),
                    user.isEmpty() ? "anonymous" : sanitize(user),
                    sanitize(outcome instanceof Result.Applied<?> ? "Done" : outcome.toString()));
        }
    }

    /// Records a request that was not authorized, within the limits of [DenialRateLimiter].
    public static void denied(String user, String action, String reason) {
        // Filters on the audit log match on "Refused".
        logLimited(user, action, "Refused: " + reason);
    }

    /// Like [#log], for a failure that a client can repeat at will. Counts as a denial.
    public static void logLimited(String user, String action, String outcome) {
        if (DENIALS.tryAcquire(user, CLOCK.nanoTime())) {
            log(user, truncate(action), truncate(outcome));
        }
    }

    private static String truncate(String text) {
        return text.substring(0, Math.min(text.length(), MAX_DENIED_CHARS));
    }

    /// Replaces control characters, so that a name cannot forge a log line.
    public static String sanitize(String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }
}
