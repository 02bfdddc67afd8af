package io.mainstay.head.http.router;

import io.mainstay.access.api.Principal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes one line to the `audit` logger for each requested change: the action, the user and the
/// outcome. Never logs secrets.
public final class AdminAuditLog {

    private static final Logger LOG = LoggerFactory.getLogger("audit");

    private AdminAuditLog() {}

    /// @param action the change, including client-supplied names; control characters are replaced,
    ///     so that a name cannot forge a log line
    public static void log(Principal principal, String action, Object outcome) {
        if (LOG.isInfoEnabled()) {
            // Filters on the audit log match on "Refused", so that word stays.
            LOG.info(
                    "{} by {}: {}",
                    sanitize(action),
                    principal.displayName(),
                    sanitize(outcome.toString().replaceFirst("^Rejected", "Refused")));
        }
    }

    private static String sanitize(String text) {
        return text.replaceAll("[\\p{Cntrl}\\p{Cf}\\u2028\\u2029]", "?");
    }
}
