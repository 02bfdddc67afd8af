package io.mainstay.head.http;

import io.mainstay.head.base.ClientPrincipal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who changed what, and what became of it: one line of the logger `audit` for each change that was asked for. Never a secret.
final class AdminAuditLog {

    private static final Logger LOG = LoggerFactory.getLogger("audit");

    private AdminAuditLog() {}

    /// @param action the change with the names that the client gave; control characters are
    ///     replaced, so that no name forges a line
    static void log(ClientPrincipal principal, String action, Object outcome) {
        if (LOG.isInfoEnabled()) {
            LOG.info(
                    "{} by {}: {}",
                    sanitize(action),
                    principal.displayName(),
                    sanitize(outcome.toString()));
        }
    }

    private static String sanitize(String text) {
        return text.replaceAll("[\\p{Cntrl}\\p{Cf}\\u2028\\u2029]", "?");
    }
}
