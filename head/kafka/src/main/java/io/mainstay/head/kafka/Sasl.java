package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Credentials;
import io.mainstay.head.base.GuestRule;
import io.mainstay.head.base.Principal;
import io.mainstay.head.base.Verdict;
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

/// How a client says who it is: SASL with the mechanism PLAIN. Event loop only.
///
/// ```
/// SaslHandshake (mechanism) → SaslAuthenticate (token)     clients of Kafka 1.0 and later
/// SaslHandshake 0 (mechanism) → token without a header     older ones, and kafka-python
/// ```
final class Sasl {

    private static final String PLAIN = "PLAIN";
    private static final String WRONG = "the user or the password is wrong";
    private static final List<String> MECHANISMS =
            List.of(
                    PLAIN,
                    ScramMechanism.SCRAM_SHA_256.mechanismName(),
                    ScramMechanism.SCRAM_SHA_512.mechanismName());

    private final Authenticator users;
    private final AccessControl access;
    private final boolean offered;

    /// Empty: none yet.
    private String chosen = "";

    private @Nullable Scram scram;
    private boolean bareTokens;

    /// @param offered false on a listener without authentication
    Sasl(Authenticator users, AccessControl access, boolean offered) {
        this.offered = offered;
        this.users = users;
        this.access = access;
    }

    boolean takes(ApiKeys key) {
        return key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE;
    }

    /// Whether the next bytes are a token and no request.
    boolean takesTokens() {
        return bareTokens;
    }

    void call(Call call) {
        if (call.context().header.apiKey() == ApiKeys.SASL_HANDSHAKE) {
            handshake(call);
        } else {
            authenticate(call);
        }
    }

    private void handshake(Call call) {
        if (!offered) {
            call.answer(
                    new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
            return;
        }
        String mechanism = call.data(SaslHandshakeRequestData.class).mechanism();
        boolean known = MECHANISMS.contains(mechanism);
        chosen = known ? mechanism : "";
        scram = known && !mechanism.equals(PLAIN) ? new Scram(mechanism, access) : null;
        bareTokens = known && call.version() == 0;
        call.answer(
                new SaslHandshakeResponseData()
                        .setErrorCode(
                                (known ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM).code())
                        .setMechanisms(MECHANISMS));
    }

    private void authenticate(Call call) {
        if (chosen.isEmpty()) {
            call.answer(
                    refusal(
                            Errors.ILLEGAL_SASL_STATE,
                            "SaslHandshake comes before SaslAuthenticate"));
            return;
        }
        byte[] token = call.data(SaslAuthenticateRequestData.class).authBytes();
        if (scram != null) {
            proven(call, scram, token);
            return;
        }
        check(
                token,
                verdict ->
                        call.loop()
                                .execute(
                                        () -> {
                                            if (verdict instanceof Verdict.Granted(Principal who)
                                                    && mayEnter(who, call.caller())) {
                                                call.caller().entered(who);
                                                call.answer(new SaslAuthenticateResponseData());
                                            } else {
                                                call.answer(
                                                        refusal(
                                                                Errors.SASL_AUTHENTICATION_FAILED,
                                                                sentence(verdict)));
                                            }
                                        }));
    }

    private void proven(Call call, Scram exchange, byte[] token) {
        byte[] next = exchange.answer(token);
        String name = next == null ? null : exchange.user();
        Principal who = name == null ? null : users.refresh(new Principal(name, Role.CLIENT));
        if (next == null || (name != null && (who == null || !mayEnter(who, call.caller())))) {
            call.answer(
                    refusal(
                            Errors.SASL_AUTHENTICATION_FAILED,
                            who == null ? WRONG : sentence(new Verdict.Granted(who))));
            return;
        }
        if (who != null) {
            call.caller().entered(who);
        }
        call.answer(new SaslAuthenticateResponseData().setAuthBytes(next));
    }

    /// A token of an older client. Who is refused is disconnected: there is no other way to say it.
    void token(ChannelHandlerContext context, ByteBuffer bytes, Caller caller) throws IOException {
        bareTokens = false;
        byte[] token = new byte[bytes.remaining()];
        bytes.get(token);
        if (scram != null) {
            bareTokens = provenWithoutHeader(context, scram, token, caller);
            return;
        }
        check(
                token,
                verdict ->
                        context.executor()
                                .execute(
                                        () -> {
                                            if (verdict instanceof Verdict.Granted(Principal who)
                                                    && mayEnter(who, caller)) {
                                                caller.entered(who);
                                                context.writeAndFlush(
                                                        Unpooled.wrappedBuffer(
                                                                new byte[Integer.BYTES]));
                                            } else {
                                                context.close();
                                            }
                                        }));
    }

    /// @return whether another token follows
    private boolean provenWithoutHeader(
            ChannelHandlerContext context, Scram exchange, byte[] token, Caller caller) {
        byte[] next = exchange.answer(token);
        String name = next == null ? null : exchange.user();
        Principal who = name == null ? null : users.refresh(new Principal(name, Role.CLIENT));
        if (next == null || (name != null && (who == null || !mayEnter(who, caller)))) {
            context.close();
            return false;
        }
        if (who != null) {
            caller.entered(who);
        }
        context.writeAndFlush(
                Unpooled.wrappedBuffer(
                        ByteBuffer.allocate(Integer.BYTES).putInt(next.length).array(), next));
        return who == null;
    }

    private static boolean mayEnter(Principal who, Caller caller) {
        return Rights.letsIn(who) && GuestRule.passes(who.name(), caller.remote());
    }

    private static SaslAuthenticateResponseData refusal(Errors error, String sentence) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(sentence);
    }

    private static String sentence(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Unavailable _ -> "who you are cannot be checked now; try again";
            case Verdict.Granted(Principal who) -> Rights.refusal(who);
            case Verdict.Denied _, Verdict.Unsure _ -> WRONG;
        };
    }

    /// RFC 4616: `authzid NUL authcid NUL password`.
    private void check(byte[] token, Consumer<Verdict> done) {
        String[] parts = new String(token, StandardCharsets.UTF_8).split("\0", -1);
        // As with Kafka, a user cannot act as another one.
        if (parts.length != 3
                || token.length > Credentials.MAX_LENGTH
                || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            done.accept(new Verdict.Denied());
            return;
        }
        Credentials credentials = new Credentials.Basic(parts[1], parts[2]);
        Verdict known = users.checkFast(credentials);
        if (known instanceof Verdict.Unsure) {
            users.check(credentials, done);
        } else {
            done.accept(known);
        }
    }
}
