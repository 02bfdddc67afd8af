package io.mainstay.gateway.token;

import io.mainstay.gateway.caller.Caller;

/// What a check of a token says.
public sealed interface TokenVerdict {

    /// @param caller `sub`, and what else the token says
    record Valid(Caller caller) implements TokenVerdict {}

    /// Nobody, or not who they say.
    record Invalid(String reason) implements TokenVerdict {}

    /// Known, and not allowed.
    record Forbidden(String reason) implements TokenVerdict {}

    /// The key that signed it is not known yet.
    record UnknownKey() implements TokenVerdict {}
}
