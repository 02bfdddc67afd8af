package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.Principal;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Applies a per-port policy: authenticates clients while the port requires it, and accepts all
/// clients otherwise.
///
/// @param delegate authenticates the credentials
/// @param authRequired whether the port requires credentials now
/// @param checksOptionalCredentials whether credentials are checked even when they are not
///     required: true if an authenticated caller gets more permissions, false for stock clients,
///     which always send credentials
public record PortAuthenticator(
        Authenticator delegate,
        BooleanSupplier authRequired,
        boolean checksOptionalCredentials,
        LoginPolicy policy)
        implements Authenticator {

    public PortAuthenticator(
            Authenticator delegate,
            BooleanSupplier authRequired,
            boolean checksOptionalCredentials) {
        this(delegate, authRequired, checksOptionalCredentials, delegate.policy());
    }

    /// Returns the authenticator for a port that has its own authentication policy, see
    /// [io.mainstay.access.api.PortAuthPolicy].
    public static PortAuthenticator of(HeadContext context, AuthPort port) {
        AccessControl access = context.services().get(AccessControl.class);
        return new PortAuthenticator(
                context.authenticator(protocol(port)),
                () -> !context.loopback() || access.portPolicy().closed().contains(port),
                false);
    }

    private static ClientProtocol protocol(AuthPort port) {
        return switch (port) {
            case EUREKA -> ClientProtocol.EUREKA;
            case GRPC -> ClientProtocol.GRPC;
            case HTTP -> ClientProtocol.HTTP;
            case ZOOKEEPER -> ClientProtocol.ZOOKEEPER;
        };
    }

    /// Returns a copy for a port whose client certificates do not log in.
    public PortAuthenticator withoutCertificates() {
        return new PortAuthenticator(
                delegate, authRequired, checksOptionalCredentials, policy.withoutCertificates());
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
    public @Nullable Principal refresh(Principal previous) {
        return isRequired() || (checksOptionalCredentials && !previous.name().isEmpty())
                ? delegate.refresh(previous)
                : previous;
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        return isRequired() || checksOptionalCredentials
                ? delegate.checkFast(credentials)
                : new AuthResult.Granted(Principal.ANONYMOUS);
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        delegate.check(credentials, done);
    }
}
