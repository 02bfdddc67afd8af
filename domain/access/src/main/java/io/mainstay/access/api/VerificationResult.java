package io.mainstay.access.api;

/// The result of verifying credentials.
public sealed interface VerificationResult {

    record Granted(Principal principal) implements VerificationResult {}

    /// The password is wrong or the user is unknown. The client never learns which.
    ///
    /// @param reason what else the client may learn; usually empty
    record Denied(String reason) implements VerificationResult {
        public Denied() {
            this("");
        }
    }

    /// The password must be hashed first: call [AccessControl#checkPassword].
    record NotCached() implements VerificationResult {}

    /// The client should retry.
    ///
    /// @param reason empty if too many checks are pending
    record Unavailable(String reason) implements VerificationResult {
        public Unavailable() {
            this("");
        }
    }
}
