package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.GuestRule;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;

import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// Authenticates a client with SASL, using PLAIN or SCRAM. Confined to the event loop.
///
/// ```
/// SaslHandshake (mechanism) → SaslAuthenticate (token)     clients of Kafka 1.0 and later
/// SaslHandshake 0 (mechanism) → token without a header     older clients, and kafka-python
/// ```
final class SaslHandler {

    private static final String PLAIN = "PLAIN";
    private static final String INVALID_CREDENTIALS = "Invalid username or password";
    private static final List<String> MECHANISMS =
            List.of(
                    PLAIN,
                    ScramMechanism.SCRAM_SHA_256.mechanismName(),
                    ScramMechanism.SCRAM_SHA_512.mechanismName());

    private final Authenticator authenticator;
    private final AccessControl access;
    private final boolean enabled;

    /// Empty until a handshake has succeeded.
    private String chosenMechanism = "";

    private @Nullable ScramExchange scram;
    private boolean rawTokenExpected;

    /// @param enabled false on a listener without authentication
    SaslHandler(Authenticator authenticator, AccessControl access, boolean enabled) {
        this.enabled = enabled;
        this.authenticator = authenticator;
        this.access = access;
    }

    boolean handles(ApiKeys key) {
        return key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE;
    }

    /// Whether the next frame is a raw SASL token instead of a request.
    boolean expectsRawToken() {
        return rawTokenExpected;
    }

    void handle(KafkaCall call) {
        if (call.context().header.apiKey() == ApiKeys.SASL_HANDSHAKE) {
            handshake(call);
        } else {
            authenticate(call);
        }
    }

    private void handshake(KafkaCall call) {
        if (!enabled) {
            call.respond(
                    new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
            return;
        }
        String mechanism = call.data(SaslHandshakeRequestData.class).mechanism();
        boolean known = MECHANISMS.contains(mechanism);
        chosenMechanism = known ? mechanism : "";
        scram = known && !mechanism.equals(PLAIN) ? new ScramExchange(mechanism, access) : null;
        rawTokenExpected = known && call.version() == 0;
        call.respond(
                new SaslHandshakeResponseData()
                        .setErrorCode(
                                (known ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM).code())
                        .setMechanisms(MECHANISMS));
    }

    private void authenticate(KafkaCall call) {
        if (chosenMechanism.isEmpty()) {
            call.respond(
                    errorResponse(
                            Errors.ILLEGAL_SASL_STATE,
                            "SaslHandshake must precede SaslAuthenticate"));
            return;
        }
        byte[] token = call.data(SaslAuthenticateRequestData.class).authBytes();
        if (scram != null) {
            authenticateScram(call, scram, token);
            return;
        }
        verifyPlain(
                token,
                verdict ->
                        call.loop()
                                .execute(
                                        () -> {
                                            if (verdict
                                                            instanceof
                                                            AuthResult.Granted(Principal principal)
                                                    && isAdmitted(principal, call.caller())) {
                                                call.caller().setPrincipal(principal);
                                                call.respond(new SaslAuthenticateResponseData());
                                            } else {
                                                call.respond(
                                                        errorResponse(
                                                                Errors.SASL_AUTHENTICATION_FAILED,
                                                                errorMessage(verdict)));
                                            }
                                        }));
    }

    private void authenticateScram(KafkaCall call, ScramExchange exchange, byte[] token) {
        byte[] challenge = exchange.evaluate(token);
        Principal user = challenge == null ? null : exchange.authenticatedUser();
        Principal principal = user == null ? null : authenticator.refresh(user);
        if (challenge == null
                || (exchange.isComplete()
                        && (principal == null || !isAdmitted(principal, call.caller())))) {
            call.respond(
                    errorResponse(
                            Errors.SASL_AUTHENTICATION_FAILED,
                            principal == null
                                    ? INVALID_CREDENTIALS
                                    : errorMessage(new AuthResult.Granted(principal))));
            return;
        }
        if (principal != null) {
            call.caller().setPrincipal(principal);
        }
        call.respond(new SaslAuthenticateResponseData().setAuthBytes(challenge));
    }

    /// Handles a raw token from an older client. A rejected client is disconnected, because this
    /// format has no error response.
    void onRawToken(ChannelHandlerContext context, ByteBuffer bytes, KafkaClientState caller)
            throws IOException {
        rawTokenExpected = false;
        byte[] token = new byte[bytes.remaining()];
        bytes.get(token);
        if (scram != null) {
            rawTokenExpected = authenticateRawScram(context, scram, token, caller);
            return;
        }
        verifyPlain(
                token,
                verdict ->
                        context.executor()
                                .execute(
                                        () -> {
                                            if (verdict
                                                            instanceof
                                                            AuthResult.Granted(Principal principal)
                                                    && isAdmitted(principal, caller)) {
                                                caller.setPrincipal(principal);
                                                context.writeAndFlush(
                                                        Unpooled.wrappedBuffer(
                                                                new byte[Integer.BYTES]));
                                            } else {
                                                context.close();
                                            }
                                        }));
    }

    /// @return whether another token follows
    private boolean authenticateRawScram(
            ChannelHandlerContext context,
            ScramExchange exchange,
            byte[] token,
            KafkaClientState caller) {
        byte[] challenge = exchange.evaluate(token);
        Principal user = challenge == null ? null : exchange.authenticatedUser();
        Principal principal = user == null ? null : authenticator.refresh(user);
        if (challenge == null
                || (exchange.isComplete()
                        && (principal == null || !isAdmitted(principal, caller)))) {
            context.close();
            return false;
        }
        if (principal != null) {
            caller.setPrincipal(principal);
        }
        context.writeAndFlush(
                Unpooled.wrappedBuffer(
                        ByteBuffer.allocate(Integer.BYTES).putInt(challenge.length).array(),
                        challenge));
        return principal == null;
    }

    private static boolean isAdmitted(Principal principal, KafkaClientState caller) {
        return Authorizer.authorize(principal, Action.READ, KafkaRoleAuthorizer.TOPICS).isAllowed()
                && GuestRule.isAllowed(principal.name(), caller.remote());
    }

    private static SaslAuthenticateResponseData errorResponse(Errors error, String message) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    /// @param verdict `Granted` if the credentials are valid but the user is not admitted
    static String errorMessage(AuthResult verdict) {
        return switch (verdict) {
            case AuthResult.Unavailable _ -> "Credentials cannot be verified right now; try again";
            case AuthResult.Granted(Principal principal) ->
                    KafkaRoleAuthorizer.canAuthenticate(principal)
                            ? "User 'guest' can connect only from the node's own machine"
                            : KafkaRoleAuthorizer.rejectionReason(principal);
            case AuthResult.Denied _, AuthResult.NeedsFullCheck _ -> INVALID_CREDENTIALS;
        };
    }

    /// RFC 4616: `authzid NUL authcid NUL password`.
    private void verifyPlain(byte[] token, Consumer<AuthResult> done) {
        String[] parts = new String(token, StandardCharsets.UTF_8).split("\0", -1);
        // As with Kafka, a user cannot act as another one.
        if (parts.length != 3
                || token.length > AuthCredentials.MAX_LENGTH
                || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            done.accept(new AuthResult.Denied());
            return;
        }
        AuthCredentials credentials = new AuthCredentials.Basic(parts[1], parts[2]);
        AuthResult known = authenticator.checkFast(credentials);
        if (known instanceof AuthResult.NeedsFullCheck) {
            authenticator.check(credentials, done);
        } else {
            done.accept(known);
        }
    }
}
