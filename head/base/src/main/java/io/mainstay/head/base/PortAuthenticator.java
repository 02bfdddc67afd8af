package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Asks for a user where a port is closed, and lets everybody in while it is open.
///
/// @param delegate who a client is
/// @param authRequired whether credentials are needed now
/// @param checksOptionalCredentials whether credentials are looked at that come without need: true
///     where a caller may do more as somebody, false for
///     stock clients, which send theirs wherever they go
public record PortAuthenticator(Authenticator delegate, BooleanSupplier authRequired, boolean checksOptionalCredentials)
        implements Authenticator {

    /// For a port that users of messaging leave open, see [io.mainstay.access.api.PortAuthPolicy].
    public static Authenticator of(HeadContext context, AuthPort port) {
        AccessControl access = context.services().get(AccessControl.class);
        return new PortAuthenticator(
                context.authenticator(),
                () -> !context.loopback() || access.portPolicy().closed().contains(port),
                false);
    }

    @Override
    public boolean isRequired() {
        return authRequired.getAsBoolean();
    }

    @Override
    public long revision() {
        return delegate.revision();
    }

    @Override
    public @Nullable ClientPrincipal refresh(ClientPrincipal previous) {
        return isRequired() || (checksOptionalCredentials && !previous.name().isEmpty()) ? delegate.refresh(previous) : previous;
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        return isRequired() || checksOptionalCredentials
                ? delegate.checkFast(credentials)
                : new AuthResult.Granted(ClientPrincipal.ANONYMOUS);
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        delegate.check(credentials, done);
    }
}
