package io.mainstay.gateway.token;

import io.mainstay.gateway.caller.Caller;

/// The result of validating a JWT.
public sealed interface TokenVerdict {

    /// @param caller the token's `sub` and its other claims
    record Valid(Caller caller) implements TokenVerdict {}

    /// The token does not authenticate the caller.
    record Invalid(String reason) implements TokenVerdict {}

    /// The caller is authenticated but not authorized.
    record Forbidden(String reason) implements TokenVerdict {}

    /// The token's signing key is not known yet.
    record UnknownKey() implements TokenVerdict {}
}
