package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ScramSecret;
import io.mainstay.access.api.UserInfo;

import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.jspecify.annotations.Nullable;

import java.security.NoSuchAlgorithmException;
import java.util.Map;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslException;

/// Runs the SCRAM exchange with one client, using Kafka's own SASL server. Confined to the event
/// loop.
final class ScramExchange {

    /// Kafka's parser recurses for each character of a name, so a long one overflows the stack.
    static final int MAX_MESSAGE_BYTES = 1_024;

    private final ScramMechanism mechanism;
    private final AccessControl access;
    private final ScramSaslServer server;

    /// The user as of the first message, so that a later user of that name does not take its place.
    private @Nullable Principal claimed;

    private @Nullable String claimedName;

    /// @param name one of [ScramMechanism#mechanismNames]
    ScramExchange(String name, AccessControl access) {
        this.mechanism = ScramMechanism.forMechanismName(name);
        this.access = access;
        try {
            this.server = new ScramSaslServer(mechanism, Map.of(), this::lookUpCredential);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "JDK lacks the mandatory algorithm " + mechanism.hashAlgorithm(), e);
        }
    }

    private void lookUpCredential(Callback[] callbacks) {
        String user = "";
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                user = name.getDefaultName();
                claimedName = user;
                claimed = access.user(user).map(UserInfo::principal).orElse(null);
            } else if (callback instanceof ScramCredentialCallback credentialCallback) {
                for (ScramSecret secret : access.scramSecrets(user)) {
                    if (secret.mechanism().equals(mechanism.mechanismName())) {
                        credentialCallback.scramCredential(
                                new ScramCredential(
                                        secret.salt(),
                                        secret.storedKey(),
                                        secret.serverKey(),
                                        secret.iterations()));
                    }
                }
            }
        }
    }

    /// Returns the server's reply to a token, or `null` if authentication failed.
    byte @Nullable [] evaluate(byte[] token) {
        if (token.length > MAX_MESSAGE_BYTES) {
            return null;
        }
        try {
            return server.evaluateResponse(token);
        } catch (SaslException | SaslAuthenticationException | IllegalArgumentException e) {
            return null;
        }
    }

    /// Returns the authenticated user, or `null` if the exchange is not complete.
    @Nullable Principal authenticatedUser() {
        return server.isComplete() ? claimed : null;
    }

    /// Returns the user name of the first message, or `null` before it.
    @Nullable String claimedName() {
        return claimedName;
    }

    boolean isComplete() {
        return server.isComplete();
    }
}
