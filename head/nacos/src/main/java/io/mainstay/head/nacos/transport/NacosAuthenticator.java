package io.mainstay.head.nacos.transport;

import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Accepts the tokens of a Nacos login in addition to the credentials of every other port.
record NacosAuthenticator(Authenticator users, LoginTokens tokens, Clock clock)
        implements Authenticator {
    /// The name of the parameter and of the header.
    static final String TOKEN = "accessToken";

    static NacosException notLoggedIn() {
        return new NacosException(
                NacosException.Kind.FORBIDDEN,
                "Authentication failed: set a valid username and password, or send a valid accessToken");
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
        return credentials instanceof AuthCredentials.Bearer(String token)
                        && tokens.verify(token, clock.wallMs())
                                instanceof VerificationResult.Granted(Principal user)
                ? new AuthResult.Granted(user)
                : users.checkFast(credentials);
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        users.check(credentials, done);
    }
}
