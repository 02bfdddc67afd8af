package io.mainstay.head.etcd.call;

import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Also accepts the tokens that `Authenticate` has issued.
public record EtcdTokenAuthenticator(Authenticator users, LoginTokens tokens, Clock clock)
        implements Authenticator {
    /// Parses a header. etcd's clients send their token without a scheme.
    public static @Nullable AuthCredentials parse(@Nullable String header) {
        if (header == null || header.isEmpty()) {
            return null;
        }
        AuthCredentials standard = AuthCredentials.parse(header);
        return standard == null ? new AuthCredentials.Bearer(header) : standard;
    }

    @Override
    public boolean isRequired() {
        return users.isRequired();
    }

    @Override
    public long revision() {
        return users.revision();
    }

    @Override
    public @Nullable Principal refresh(Principal previous) {
        return users.refresh(previous);
    }

    @Override
    public LoginPolicy policy() {
        return users.policy();
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        if (credentials instanceof AuthCredentials.Bearer(String token)
                && tokens.verify(token, clock.wallMs())
                        instanceof VerificationResult.Granted(Principal user)) {
            return new AuthResult.Granted(user);
        }
        return users.checkFast(credentials);
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        users.check(credentials, done);
    }
}
