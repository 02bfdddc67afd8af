package io.mainstay.access.api;

/// The result of verifying credentials.
public sealed interface VerificationResult {

    record Granted(Principal principal) implements VerificationResult {}

    /// The password is wrong or the user is unknown. The client never learns which.
    record Denied() implements VerificationResult {}

    /// The password must be hashed first: call [AccessControl#checkPassword].
    record NotCached() implements VerificationResult {}

    /// Too many checks are pending; the client should retry.
    record Unavailable() implements VerificationResult {}
}
