package io.mainstay.access.api;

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

    private AuditLog() {}

    /// @param user empty for an anonymous caller
    public static void log(String user, String action, Object outcome) {
        if (LOG.isInfoEnabled()) {
            LOG.info(
                    "{} by {}: {}",
                    sanitize(action),
                    user.isEmpty() ? "anonymous" : sanitize(user),
                    sanitize(outcome.toString()));
        }
    }

    /// Records a request that was not authorized.
    public static void denied(String user, String action, String reason) {
        // Filters on the audit log match on "Refused".
        log(
                user,
                action.substring(0, Math.min(action.length(), MAX_DENIED_CHARS)),
                "Refused: " + reason);
    }

    /// Replaces control characters, so that a name cannot forge a log line.
    public static String sanitize(String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }
}
