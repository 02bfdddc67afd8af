package io.mainstay.head.base;

/// When the clients of a head need credentials on loopback. Beyond loopback they always do, unless
/// the head has [no logins][#NONE].
///
/// This describes the head's [Authenticator] for `access show` and for the warnings about clients
/// that will be rejected. It enforces nothing.
public enum HeadLogin {
    /// The node's users do not apply, as on the gateway, whose routes have their own rules.
    NONE,
    /// As soon as any user exists, see [HeadContext#authenticator].
    WITH_FIRST_USER,
    /// As soon as any user exists. Until then clients log in as `guest`. These heads are reported
    /// together, as `messaging`.
    MESSAGING,
    /// While the operator keeps it closed, see [PortAuthenticator#of]. The head's name is that of an
    /// [io.mainstay.access.api.AuthPort].
    WHILE_CLOSED
}
