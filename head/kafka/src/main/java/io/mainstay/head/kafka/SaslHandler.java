package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Authenticates a client with SASL, using PLAIN, SCRAM or OAUTHBEARER. A client that skips SASL
/// logs in with its certificate or by a network rule. Confined to the event loop.
///
/// ```
/// SaslHandshake (mechanism) → SaslAuthenticate (token)     clients of Kafka 1.0 and later
/// SaslHandshake 0 (mechanism) → token without a header     older clients, and kafka-python
/// ```
///
/// A session with OAUTHBEARER expires with its token. The client repeats the exchange before that
/// (KIP-368), as the same user.
final class SaslHandler {

    private static final String PLAIN = "PLAIN";
    private static final String INVALID_CREDENTIALS = "Invalid username or password";
    private static final long NO_EXPIRY = Long.MAX_VALUE;

    /// Clients convert the lifetime to nanoseconds, which must not overflow.
    private static final long MAX_LIFETIME_MS = TimeUnit.DAYS.toMillis(365);

    private static final List<String> PASSWORD_MECHANISMS =
            List.of(
                    PLAIN,
                    ScramMechanism.SCRAM_SHA_256.mechanismName(),
                    ScramMechanism.SCRAM_SHA_512.mechanismName());

    /// The result of one token.
    private sealed interface Step {
        /// @param challenge the server's token, which the client must answer
        record Continue(byte[] challenge) implements Step {}

        /// @param expiryMs the Unix time at which the session expires
        record Success(Principal user, byte[] challenge, long expiryMs) implements Step {}

        record Failure(String message) implements Step {}

        /// The credentials cannot be verified now. The client is disconnected and so retries,
        /// whereas the Java client does not retry after an error response.
        record Busy() implements Step {}
    }

    private final Authenticator authenticator;
    private final AccessControl access;
    private final @Nullable OAuthBearerLogin oauth;
    private final boolean enabled;

    /// Empty until a handshake has succeeded.
    private String chosenMechanism = "";

    private @Nullable ScramExchange scram;
    private boolean rawTokenExpected;
    private long sessionExpiryMs = NO_EXPIRY;

    /// Set by the first SASL handshake or other request. A failed exchange therefore never falls
    /// back to the certificate or a network rule.
    private boolean hasChosenLogin;

    /// @param oauth `null` if OAUTHBEARER is off
    /// @param enabled false on a listener without authentication
    SaslHandler(
            Authenticator authenticator,
            AccessControl access,
            @Nullable OAuthBearerLogin oauth,
            boolean enabled) {
        this.oauth = oauth;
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

    /// Whether the client would be logged in by a request without SASL.
    boolean hasImplicitUser(KafkaClientState caller) {
        return !hasChosenLogin && caller.login(authenticator).implicitUser() != null;
    }

    /// Logs in a client that has skipped SASL.
    ///
    /// @throws IOException if the connection must be closed
    void beforeRequest(ApiKeys key, KafkaClientState caller) throws IOException {
        if (handles(key) || key == ApiKeys.API_VERSIONS) {
            return;
        }
        if (!hasChosenLogin) {
            hasChosenLogin = true;
            logInImplicitly(caller);
        }
        if (sessionExpiryMs != NO_EXPIRY
                && oauth != null
                && sessionExpiryMs <= oauth.clock().wallMs()) {
            throw new IOException("its token has expired, and it has not re-authenticated");
        }
    }

    private void logInImplicitly(KafkaClientState caller) throws IOException {
        ClientLogin login = caller.login(authenticator);
        Principal user =
                login.hasCertificate() || authenticator.isRequired() ? login.implicitUser() : null;
        if (user != null) {
            caller.setPrincipal(user);
        } else if (login.hasCertificate()) {
            login.reject(() -> {});
            throw new IOException("its certificate names no user");
        } else if (authenticator.isRequired()) {
            login.onRejected(false);
        }
    }

    /// @param disconnect closes the connection instead of a response
    void handle(KafkaCall call, Runnable disconnect) {
        if (call.context().header.apiKey() == ApiKeys.SASL_HANDSHAKE) {
            handshake(call);
        } else {
            authenticate(call, disconnect);
        }
    }

    private void handshake(KafkaCall call) {
        if (!enabled) {
            call.respond(
                    new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
            return;
        }
        String mechanism = call.data(SaslHandshakeRequestData.class).mechanism();
        List<String> mechanisms = new ArrayList<>(PASSWORD_MECHANISMS);
        if (oauth != null) {
            mechanisms.add(OAuthBearerVerifier.MECHANISM);
        }
        boolean known = mechanisms.contains(mechanism);
        hasChosenLogin = true;
        chosenMechanism = known ? mechanism : "";
        scram = ScramMechanism.isScram(mechanism) ? new ScramExchange(mechanism, access) : null;
        rawTokenExpected = known && call.version() == 0;
        call.respond(
                new SaslHandshakeResponseData()
                        .setErrorCode(
                                (known ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM).code())
                        .setMechanisms(mechanisms));
    }

    private void authenticate(KafkaCall call, Runnable disconnect) {
        if (chosenMechanism.isEmpty()) {
            call.respond(
                    errorResponse(
                            Errors.ILLEGAL_SASL_STATE,
                            "SaslHandshake must precede SaslAuthenticate"));
            return;
        }
        byte[] token = call.data(SaslAuthenticateRequestData.class).authBytes();
        evaluate(token, call.caller(), call.loop(), step -> respond(call, step, disconnect));
    }

    private void respond(KafkaCall call, Step step, Runnable disconnect) {
        switch (step) {
            case Step.Continue(byte[] challenge) ->
                    call.respond(new SaslAuthenticateResponseData().setAuthBytes(challenge));
            case Step.Success(Principal _, byte[] challenge, long expiryMs) ->
                    call.respond(
                            new SaslAuthenticateResponseData()
                                    .setAuthBytes(challenge)
                                    .setSessionLifetimeMs(lifetimeMs(expiryMs)));
            case Step.Failure(String message) ->
                    call.respond(errorResponse(Errors.SASL_AUTHENTICATION_FAILED, message));
            case Step.Busy _ -> disconnect.run();
        }
    }

    /// Zero means that the session does not expire.
    private long lifetimeMs(long expiryMs) {
        return oauth == null || expiryMs == NO_EXPIRY
                ? 0
                : Math.clamp(expiryMs - oauth.clock().wallMs(), 1, MAX_LIFETIME_MS);
    }

    /// Handles a raw token from an older client. A rejected client is disconnected, because this
    /// format has no error response.
    void onRawToken(ChannelHandlerContext context, ByteBuffer bytes, KafkaClientState caller) {
        rawTokenExpected = false;
        byte[] token = new byte[bytes.remaining()];
        bytes.get(token);
        evaluate(
                token,
                caller,
                context.executor(),
                step -> {
                    rawTokenExpected = step instanceof Step.Continue;
                    switch (step) {
                        case Step.Continue(byte[] challenge) -> writeRaw(context, challenge);
                        case Step.Success success -> writeRaw(context, success.challenge());
                        case Step.Failure _, Step.Busy _ -> context.close();
                    }
                });
    }

    private static void writeRaw(ChannelHandlerContext context, byte[] token) {
        context.writeAndFlush(
                Unpooled.wrappedBuffer(
                        ByteBuffer.allocate(Integer.BYTES).putInt(token.length).array(), token));
    }

    /// @param done called on `loop`, after a successful client is logged in
    private void evaluate(
            byte[] token, KafkaClientState caller, Executor loop, Consumer<Step> done) {
        ClientLogin login = caller.login(authenticator);
        Consumer<Step> verified =
                step ->
                        loop.execute(
                                () ->
                                        done.accept(
                                                step instanceof Step.Success success
                                                        ? logIn(success, caller)
                                                        : step));
        if (scram != null) {
            verifyScram(scram, token, login, loop, verified);
        } else if (oauth != null && chosenMechanism.equals(OAuthBearerVerifier.MECHANISM)) {
            oauth.authenticate(
                    token,
                    login,
                    (verdict, expiryMs) -> verified.accept(toStep(verdict, new byte[0], expiryMs)));
        } else {
            verifyPlain(
                    token,
                    login,
                    verdict -> verified.accept(toStep(verdict, new byte[0], NO_EXPIRY)));
        }
    }

    private static Step toStep(AuthResult verdict, byte[] challenge, long expiryMs) {
        return switch (verdict) {
            case AuthResult.Granted(Principal user) -> new Step.Success(user, challenge, expiryMs);
            case AuthResult.Denied denied -> new Step.Failure(denied.reasonOr(INVALID_CREDENTIALS));
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ -> new Step.Busy();
        };
    }

    private Step logIn(Step.Success success, KafkaClientState caller) {
        Principal user = success.user();
        if (!isAdmitted(user, caller)) {
            return new Step.Failure(rejectionReason(user));
        }
        Principal previous = caller.principal();
        if (previous != null
                && !previous.name().isEmpty()
                && !(previous.name().equals(user.name())
                        && previous.createdMs() == user.createdMs()
                        && previous.home().equals(user.home()))) {
            return new Step.Failure("Cannot change the user during re-authentication");
        }
        caller.setPrincipal(user);
        sessionExpiryMs = success.expiryMs();
        return success;
    }

    private void verifyScram(
            ScramExchange exchange,
            byte[] token,
            ClientLogin login,
            Executor loop,
            Consumer<Step> done) {
        String name = exchange.claimedName();
        if (name == null) {
            byte[] challenge = exchange.evaluate(token);
            if (challenge == null) {
                login.reject(() -> done.accept(new Step.Failure(INVALID_CREDENTIALS)));
            } else {
                done.accept(new Step.Continue(challenge));
            }
            return;
        }
        AtomicReference<byte[]> signature = new AtomicReference<>(new byte[0]);
        login.authenticate(
                name,
                loop,
                () -> verifyProof(exchange, token, signature::set),
                verdict ->
                        done.accept(
                                toStep(
                                        verdict,
                                        Objects.requireNonNull(signature.get()),
                                        NO_EXPIRY)));
    }

    /// @param signature gets the server's final message
    private AuthResult verifyProof(
            ScramExchange exchange, byte[] token, Consumer<byte[]> signature) {
        byte[] last = exchange.evaluate(token);
        Principal proven = exchange.authenticatedUser();
        Principal user = proven == null ? null : authenticator.refresh(proven);
        if (last == null || user == null) {
            return new AuthResult.Denied();
        }
        signature.accept(last);
        return new AuthResult.Granted(user);
    }

    private static boolean isAdmitted(Principal principal, KafkaClientState caller) {
        return Authorizer.authorize(principal, Action.READ, KafkaRoleAuthorizer.topics(principal))
                        .isAllowed()
                && GuestRule.isAllowed(principal.name(), caller.remote());
    }

    private static SaslAuthenticateResponseData errorResponse(Errors error, String message) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    /// Returns why a user with valid credentials is not admitted.
    static String rejectionReason(Principal user) {
        return KafkaRoleAuthorizer.canAuthenticate(user)
                ? "User 'guest' can connect only from the node's own machine"
                : KafkaRoleAuthorizer.rejectionReason(user);
    }

    /// RFC 4616: `authzid NUL authcid NUL password`.
    private static void verifyPlain(byte[] token, ClientLogin login, Consumer<AuthResult> done) {
        String[] parts = new String(token, StandardCharsets.UTF_8).split("\0", -1);
        // As with Kafka, a user cannot act as another one.
        if (parts.length != 3
                || token.length > AuthCredentials.MAX_LENGTH
                || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            login.reject(() -> done.accept(new AuthResult.Denied()));
        } else {
            login.authenticate(new AuthCredentials.Basic(parts[1], parts[2]), done);
        }
    }
}
