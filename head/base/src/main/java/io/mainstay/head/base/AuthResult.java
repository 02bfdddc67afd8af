package io.mainstay.head.base;

import io.mainstay.access.api.Principal;

/// The result of checking credentials with an [Authenticator].
public sealed interface AuthResult {

    record Granted(Principal principal) implements AuthResult {}

    /// The credentials are wrong, unknown or blocked. The client cannot distinguish these cases.
    record Denied() implements AuthResult {}

    /// The fast check cannot decide; call [Authenticator#check].
    record NeedsFullCheck() implements AuthResult {}

    /// Authentication is unavailable because of overload or a missing leader. The client should
    /// retry.
    record Unavailable() implements AuthResult {}
}
