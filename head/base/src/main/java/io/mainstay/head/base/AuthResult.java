package io.mainstay.head.base;

/// What an [Authenticator] says of credentials.
public sealed interface AuthResult {

    record Granted(ClientPrincipal principal) implements AuthResult {}

    /// Wrong, unknown or blocked: a client is never told which.
    record Denied() implements AuthResult {}

    /// Not known yet: ask [Authenticator#check].
    record NeedsFullCheck() implements AuthResult {}

    /// Cannot be decided now (overload, no leader): the client shall try again.
    record Unavailable() implements AuthResult {}
}
