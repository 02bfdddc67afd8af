package io.mainstay.head.base;

import io.mainstay.access.api.Principal;

/// The result of checking credentials with an [Authenticator].
public sealed interface AuthResult {

    record Granted(Principal principal) implements AuthResult {}

    /// The credentials are wrong, unknown or blocked. The client cannot distinguish these cases.
    ///
    /// @param reason what the client may learn about a provider's token or user; usually empty
    record Denied(String reason) implements AuthResult {
        public Denied() {
            this("");
        }

        public String reasonOr(String general) {
            return reason.isEmpty() ? general : reason;
        }
    }

    /// The fast check cannot decide; call [Authenticator#check].
    record NeedsFullCheck() implements AuthResult {}

    /// Authentication is unavailable because of overload or a missing leader. The client should
    /// retry.
    ///
    /// @param reason empty if it passes within seconds, as overload does
    record Unavailable(String reason) implements AuthResult {
        public Unavailable() {
            this("");
        }

        public String reasonOr(String general) {
            return reason.isEmpty() ? general : reason;
        }
    }
}
