package io.mainstay.head.http.router;

import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Principal;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;

/// Writes the changes that are requested through the admin API to the [AuditLog].
public final class AdminAuditLog {

    private AdminAuditLog() {}

    /// @param action the change, without secrets
    /// @param outcome a string, a [Result], or a domain's outcome record
    public static void log(Principal principal, String action, Object outcome) {
        // Filters on the audit log match on "Refused", so that word stays.
        AuditLog.log(
                principal.name(),
                action,
                outcome instanceof Result.Applied<?>
                        ? outcome
                        : outcome.toString().replaceFirst("^Rejected", "Refused"));
    }

    /// Returns the words that name a namespace after an action; none for `default`.
    public static String namespaceSuffix(String namespace) {
        return namespace.equals(NamespaceName.DEFAULT) ? "" : " in namespace '" + namespace + "'";
    }
}
