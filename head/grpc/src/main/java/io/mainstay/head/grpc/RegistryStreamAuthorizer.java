package io.mainstay.head.grpc;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Checks the credentials of one gRPC stream, at its first frame (Hello) and again whenever users
/// have changed. It keeps the credentials, because a password change can be detected only by
/// checking them again.
final class RegistryStreamAuthorizer {

    private final Authenticator authenticator;
    private final @Nullable AuthCredentials credentials;
    private final boolean hasHeader;
    private final ClientLogin login;

    /// The principal from the certificate, the network rule or an identity provider, once there is one.
    private volatile @Nullable Principal knownUser;

    /// The revision of the users that the last result is based on.
    private volatile long checkedRevision;

    private volatile boolean checking;

    /// @param header the `authorization` metadata
    RegistryStreamAuthorizer(
            Authenticator authenticator, @Nullable String header, ClientLogin login) {
        this.authenticator = authenticator;
        this.credentials = AuthCredentials.parse(header);
        this.hasHeader = header != null;
        this.login = login;
    }

    static boolean mayRegister(Principal principal, String namespace) {
        return Authorizer.isAllowed(principal, Action.WRITE, services(namespace));
    }

    /// Returns why the user may not open a stream in the namespace, or `null` if it may.
    static @Nullable String findDenial(Principal principal, String namespace) {
        return switch (Authorizer.authorize(principal, Action.READ, services(namespace))) {
            case ALLOWED -> null;
            case DENIED_BY_ROLE ->
                    "User '%s' has the role %s, which allows messaging only."
                            .formatted(principal.displayName(), principal.role());
            case DENIED_BY_NAMESPACE ->
                    "User '%s' is not authorized for namespace '%s' (allowed: %s)"
                            .formatted(
                                    principal.displayName(),
                                    namespace,
                                    String.join(", ", principal.namespaces()));
        };
    }

    private static Resource services(String namespace) {
        return new Resource(ResourceType.SERVICE, namespace, "");
    }

    /// @param callback called once, on any thread
    void authenticate(Consumer<AuthResult> callback) {
        check(
                true,
                verdict -> {
                    if (verdict instanceof AuthResult.Denied
                            && (hasHeader || login.hasCertificate())) {
                        login.reject(() -> callback.accept(verdict));
                    } else {
                        if (verdict instanceof AuthResult.Denied) {
                            login.onRejected(false);
                        }
                        callback.accept(verdict);
                    }
                });
    }

    /// @param isLogin false for a repeated check, which is not throttled
    private void check(boolean isLogin, Consumer<AuthResult> callback) {
        // Read the revision first, so that a concurrent change triggers another check.
        long revision = authenticator.revision();
        checking = true;
        Consumer<AuthResult> done = result -> complete(result, revision, callback);
        if (!authenticator.isRequired()) {
            done.accept(new AuthResult.Granted(Principal.ANONYMOUS));
        } else if (credentials == null || knownUser != null) {
            Principal user = hasHeader && knownUser == null ? null : currentImplicitUser();
            done.accept(user == null ? new AuthResult.Denied() : new AuthResult.Granted(user));
        } else if (isLogin) {
            login.verify(credentials, done);
        } else {
            AuthResult cached = authenticator.checkFast(credentials);
            if (cached instanceof AuthResult.NeedsFullCheck) {
                authenticator.check(credentials, done);
            } else {
                done.accept(cached);
            }
        }
    }

    private @Nullable Principal currentImplicitUser() {
        Principal known = knownUser;
        if (known != null) {
            return authenticator.refresh(known);
        }
        Principal found = login.implicitUser();
        knownUser = found;
        return found;
    }

    private void complete(AuthResult result, long revision, Consumer<AuthResult> callback) {
        AuthResult verdict =
                result instanceof AuthResult.Granted(Principal principal)
                                && !login.isAllowed(principal)
                        ? new AuthResult.Denied()
                        : result;
        if (verdict instanceof AuthResult.Granted(Principal user) && user.external() != null) {
            knownUser = user;
        }
        switch (verdict) {
            case AuthResult.Granted granted -> checkedRevision = revision;
            case AuthResult.Denied denied -> checkedRevision = revision;
            // Inconclusive: keep the old revision.
            case AuthResult.NeedsFullCheck unsure -> {}
            case AuthResult.Unavailable unavailable -> {}
        }
        checking = false;
        callback.accept(verdict);
    }

    /// Checks the credentials again if users have changed since the last result. Must be called
    /// from a single thread.
    void reauthenticateIfChanged(Consumer<AuthResult> callback) {
        if (!checking && checkedRevision != authenticator.revision()) {
            check(false, callback);
        }
    }
}
