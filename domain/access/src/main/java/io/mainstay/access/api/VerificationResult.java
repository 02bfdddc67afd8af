package io.mainstay.access.api;

/// What is known of credentials.
public sealed interface VerificationResult {

    record Granted(AuthenticatedUser principal) implements VerificationResult {}

    /// Wrong or unknown: a client is never told which.
    record Denied() implements VerificationResult {}

    /// A password must be hashed first: ask [AccessControl#checkPassword].
    record NotCached() implements VerificationResult {}

    /// Too many checks are under way; the client shall try again.
    record Unavailable() implements VerificationResult {}
}
