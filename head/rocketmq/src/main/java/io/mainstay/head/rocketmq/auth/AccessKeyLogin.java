package io.mainstay.head.rocketmq.auth;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Authenticates the requests of one connection, or one gRPC call. RocketMQ has no login: each
/// request is signed, so a removed or replaced key fails from the next request on.
///
/// Confined to the connection's event loop.
public final class AccessKeyLogin {

    private final Authenticator authenticator;
    private final AccessKeys keys;
    private final ClientLogin login;
    private final Executor loop;

    /// The key whose secret this connection has shown that it knows. Its requests are not guesses, and
    /// bypass the throttle.
    private @Nullable AccessKey verifiedKey;

    public AccessKeyLogin(
            Authenticator authenticator, AccessKeys keys, ClientLogin login, Executor loop) {
        this.authenticator = authenticator;
        this.keys = keys;
        this.login = login;
        this.loop = loop;
    }

    /// Returns the principal of a request, or `null` if the caller must use [#authenticate].
    ///
    /// @param signature `null` for an unsigned request, which needs a certificate or a network rule
    public @Nullable Principal checkFast(@Nullable RequestSignature signature) {
        if (!authenticator.isRequired()) {
            return Principal.ANONYMOUS;
        }
        if (signature == null) {
            return login.implicitUser();
        }
        AccessKeys.Credential found = keys.find(signature.accessKey());
        return found != null
                        && found.key().equals(verifiedKey)
                        && signature.matches(found.key().secret())
                ? found.principal()
                : null;
    }

    /// Authenticates a request, and counts and throttles failures. `done` runs before this method
    /// returns, unless the address has failed often; then it runs seconds later, on any thread.
    public void authenticate(@Nullable RequestSignature signature, Consumer<AuthResult> done) {
        Principal known = checkFast(signature);
        if (known != null) {
            done.accept(new AuthResult.Granted(known));
        } else if (signature == null) {
            login.reject(false, () -> done.accept(new AuthResult.Denied()));
        } else {
            login.authenticate(signature.accessKey(), loop, () -> verify(signature), done);
        }
    }

    private AuthResult verify(RequestSignature signature) {
        AccessKeys.Credential found = keys.find(signature.accessKey());
        // An unknown key takes as long as a wrong secret.
        boolean matches = signature.matches(found == null ? "unknown" : found.key().secret());
        if (found == null || !matches || !login.isAllowed(found.principal())) {
            return new AuthResult.Denied();
        }
        verifiedKey = found.key();
        return new AuthResult.Granted(found.principal());
    }
}
