package io.mainstay.head.rabbitmq;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes one line to the `audit` logger per change to users, permissions and similar objects, with
/// the caller and the outcome. Never logs secrets.
final class RabbitAuditLog {

    private static final Logger LOG = LoggerFactory.getLogger("audit");

    private RabbitAuditLog() {}

    /// @param action the change, with client-supplied names; control characters are replaced, so
    ///     that a name cannot forge a log line
    static void log(ManagementUser caller, String action, Object outcome) {
        if (LOG.isInfoEnabled()) {
            LOG.info(
                    "{} by {}: {}",
                    sanitize(action),
                    sanitize(caller.name()),
                    sanitize(outcome.toString()));
        }
    }

    static String sanitize(String text) {
        return text.replaceAll("[\\p{Cntrl}\\p{Cf}\\u2028\\u2029]", "?");
    }
}
