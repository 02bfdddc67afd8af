package io.mainstay.head.base.jwt;

/// The result of verifying a JWT.
public sealed interface JwtResult {

    /// @param claims the token's payload, a JSON object
    record Verified(String claims) implements JwtResult {}

    record Rejected(String reason) implements JwtResult {}

    /// The token's signing key is not among the known keys. [JwksCache#refresh] may find it.
    record UnknownKey() implements JwtResult {}
}
