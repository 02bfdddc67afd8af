package io.mainstay.head.kafka;

import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.HeadContext;
import io.mainstay.platform.Clock;

import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Logs in with SASL OAUTHBEARER. A token of `kafka.oauth-issuer` names a local user. Any other is for the
/// node's OpenID provider. Thread-safe, and never blocks.
///
/// @param localUsers `null` without `kafka.oauth-issuer`
record OAuthBearerLogin(
        @Nullable OAuthBearerVerifier localUsers, boolean hasProvider, Clock clock) {

    interface Callback {
        /// @param expiryMs the Unix time at which the token expires, if it is accepted
        void onResult(AuthResult result, long expiryMs);
    }

    /// Returns `null` if the node accepts no tokens.
    static @Nullable OAuthBearerLogin start(HeadContext context) {
        OAuthBearerVerifier localUsers = OAuthBearerVerifier.start(context);
        boolean hasProvider = context.services().get(ExternalLogins.class).hasTokenIssuer();
        return localUsers == null && !hasProvider
                ? null
                : new OAuthBearerLogin(localUsers, hasProvider, context.platform().clock());
    }

    /// @param done called once, on any thread
    void authenticate(byte[] message, ClientLogin login, Callback done) {
        Consumer<String> otherwise =
                reason -> {
                    if (hasProvider
                            && OAuthBearerVerifier.parse(message)
                                    instanceof OAuthBearerClientInitialResponse response) {
                        authenticateExternal(
                                response,
                                login,
                                localUsers == null ? done : explaining(reason, done));
                    } else {
                        deny(reason, login, done);
                    }
                };
        if (localUsers == null) {
            otherwise.accept("The OAUTHBEARER message is malformed");
            return;
        }
        localUsers.verify(
                message,
                outcome -> {
                    switch (outcome) {
                        case OAuthBearerVerifier.Outcome.Rejected(String reason) ->
                                otherwise.accept(reason);
                        case OAuthBearerVerifier.Outcome.Verified(String user, long expiryMs) ->
                                login.verify(
                                        new AuthCredentials.VerifiedName(user),
                                        result -> {
                                            if (result instanceof AuthResult.Denied) {
                                                otherwise.accept(
                                                        "The token names no user of this cluster");
                                            } else {
                                                done.onResult(result, expiryMs);
                                            }
                                        });
                    }
                });
    }

    /// The token may be meant for either purpose, so a denial gives both reasons.
    private static Callback explaining(String localReason, Callback done) {
        return (result, expiryMs) ->
                done.onResult(
                        result instanceof AuthResult.Denied(String reason)
                                        && !reason.equals(localReason)
                                ? new AuthResult.Denied(
                                        "For kafka.oauth-issuer: %s. For oidc.issuer: %s"
                                                .formatted(localReason, reason))
                                : result,
                        expiryMs);
    }

    private static void authenticateExternal(
            OAuthBearerClientInitialResponse response, ClientLogin login, Callback done) {
        String claimed = response.authorizationId();
        login.authenticate(
                new AuthCredentials.Bearer(response.tokenValue()),
                result -> {
                    if (!(result instanceof AuthResult.Granted(Principal user))) {
                        done.onResult(result, 0);
                    } else if (!claimed.isEmpty() && !isNameOf(claimed, user)) {
                        deny("The authorization id is not the token's user", login, done);
                    } else {
                        done.onResult(
                                result,
                                user.external() instanceof ExternalIdentity external
                                        ? external.expiresAtMs()
                                        : ExternalIdentity.NO_EXPIRY);
                    }
                });
    }

    private static boolean isNameOf(String claimed, Principal user) {
        return claimed.equals(user.name())
                || (SubjectKind.of(user.name()) instanceof SubjectKind kind
                        && kind.qualify(claimed).equals(user.name()));
    }

    private static void deny(String reason, ClientLogin login, Callback done) {
        login.reject(() -> done.onResult(new AuthResult.Denied(reason), 0));
    }
}
