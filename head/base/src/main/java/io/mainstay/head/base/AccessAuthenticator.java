package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.api.VerificationResult;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Authenticates clients against the users of the `access` domain, and against identity providers.
///
/// While there are no users, every client is accepted whatever it sends, because stock clients send
/// credentials even when none are required. Creating the first user enables authentication on all
/// heads at once, without a restart.
///
/// @param alwaysRequired requires credentials even without users, for a node that other machines
///     can reach
public record AccessAuthenticator(AccessControl access, boolean alwaysRequired, LoginPolicy policy)
        implements Authenticator {

    private static final AuthResult GRANTED_ANONYMOUS = new AuthResult.Granted(Principal.ANONYMOUS);

    public AccessAuthenticator(AccessControl access, boolean alwaysRequired) {
        this(access, alwaysRequired, LoginPolicy.NONE);
    }

    @Override
    public boolean isRequired() {
        return alwaysRequired || access.isAuthRequired();
    }

    @Override
    public long revision() {
        return access.revision()
                + (policy.external() instanceof ExternalLogins external ? external.revision() : 0);
    }

    @Override
    public @Nullable Principal refresh(Principal previous) {
        if (!isRequired()) {
            return previous;
        }
        if (previous.external() != null) {
            return policy.external() instanceof ExternalLogins external
                    ? external.refresh(previous)
                    : null;
        }
        NetworkClient client = previous.networkClient();
        if (client != null) {
            Principal admitted = access.admit(client);
            return admitted != null && admitted.home().equals(previous.home()) ? admitted : null;
        }
        Principal current = access.user(previous.name()).map(UserInfo::principal).orElse(null);
        // Only AMQP's initial guest has a name without being stored. It becomes the stored guest.
        boolean isSameUser =
                current != null
                        && (previous.createdMs() == current.createdMs()
                                || previous.createdMs() == Principal.NOT_STORED);
        return isSameUser ? current : null;
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        if (!isRequired()) {
            return GRANTED_ANONYMOUS;
        }
        return switch (credentials) {
            case AuthCredentials.Basic(String user, String password) ->
                    toAuthResult(
                            providerOf(user, password) instanceof ExternalLogins external
                                    ? external.checkFast(user, password)
                                    : access.checkCachedPassword(user, password));
            case AuthCredentials.Bearer(String token) ->
                    toAuthResult(
                            providerOf(token) instanceof ExternalLogins external
                                    ? external.checkFast("", token)
                                    : access.checkToken(token));
            case AuthCredentials.VerifiedName(String name) ->
                    access.user(name)
                            .map(AccessAuthenticator::granted)
                            .orElseGet(AuthResult.Denied::new);
        };
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        Consumer<VerificationResult> verified = result -> done.accept(toAuthResult(result));
        switch (credentials) {
            case AuthCredentials.Basic(String user, String password)
                    when providerOf(user, password) instanceof ExternalLogins external ->
                    external.check(user, password, verified);
            case AuthCredentials.Basic(String user, String password) ->
                    access.checkPassword(user, password, verified);
            case AuthCredentials.Bearer(String token)
                    when providerOf(token) instanceof ExternalLogins external ->
                    external.check("", token, verified);
            case AuthCredentials.Bearer _, AuthCredentials.VerifiedName _ ->
                    done.accept(checkFast(credentials));
        }
    }

    private @Nullable ExternalLogins providerOf(String user, String password) {
        ExternalLogins external = policy.external();
        return external != null && external.isExternal(user, password) ? external : null;
    }

    private @Nullable ExternalLogins providerOf(String token) {
        ExternalLogins external = policy.external();
        return external != null && external.isToken(token) ? external : null;
    }

    private static AuthResult granted(UserInfo user) {
        return new AuthResult.Granted(user.principal());
    }

    private static AuthResult toAuthResult(VerificationResult verification) {
        return switch (verification) {
            case VerificationResult.Granted(Principal verified) -> new AuthResult.Granted(verified);
            case VerificationResult.Denied(String reason) -> new AuthResult.Denied(reason);
            case VerificationResult.NotCached unsure -> new AuthResult.NeedsFullCheck();
            case VerificationResult.Unavailable(String reason) ->
                    new AuthResult.Unavailable(reason);
        };
    }
}
