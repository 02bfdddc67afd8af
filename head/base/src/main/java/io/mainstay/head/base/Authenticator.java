package io.mainstay.head.base;

import io.mainstay.access.api.Principal;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Verifies credentials. The component that stores the users implements it, and heads call it
/// through a [ClientLogin].
public interface Authenticator {

    /// Returns whether a request without credentials is rejected. False on a loopback node without
    /// users.
    boolean isRequired();

    /// Returns a number that increases when users change, so that earlier results may be stale.
    /// Always 0 if users cannot change.
    default long revision() {
        return 0;
    }

    /// Returns the current principal and permissions of a client that authenticated earlier, or
    /// `null` if its user was deleted, even if a new user has the same name. Cheap enough for event
    /// loops, and needed only after [#revision] has increased.
    default @Nullable Principal refresh(Principal previous) {
        return previous;
    }

    /// Returns the rules for certificates, networks and failed logins.
    default LoginPolicy policy() {
        return LoginPolicy.NONE;
    }

    /// Authenticates without expensive work. Called on the event loop for each request, so it must
    /// not block. Returns [AuthResult.NeedsFullCheck] if a password must be hashed first.
    AuthResult checkFast(AuthCredentials credentials);

    /// Authenticates fully, which may compute a memory-hard hash. Returns immediately; `done` is
    /// called once, on an arbitrary thread.
    void check(AuthCredentials credentials, Consumer<AuthResult> done);

    /// Returns an authenticator that accepts every client, for tests and for a loopback node
    /// without users.
    static Authenticator allowAll() {
        return new AllowAllAuthenticator();
    }
}
