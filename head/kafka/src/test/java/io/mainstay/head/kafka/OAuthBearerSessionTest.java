package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.head.base.jwt.JwtRequirements;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.platform.sim.SimClock;
import io.netty.util.concurrent.ImmediateEventExecutor;

import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tests the lifetime of an OAUTHBEARER session, in virtual time.
class OAuthBearerSessionTest {

    private static final String ISSUER = "https://login.example.com";
    private static final long LIFETIME_MS = 600_000;

    /// Every name is a user.
    private static final class Users implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return new AuthResult.Granted(
                    new Principal(
                            ((AuthCredentials.VerifiedName) credentials).name(), Role.SERVICE));
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            done.accept(checkFast(credentials));
        }
    }

    private final SimClock clock = new SimClock(1_800_000_000_000L);
    private final KafkaClientState caller =
            new KafkaClientState(
                    "localhost",
                    9092,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000),
                    () -> null,
                    ClientTraffic.UNTRACKED);
    private ECKey key;
    private SaslHandler sasl;

    @BeforeEach
    void createHandler(@TempDir Path directory) throws Exception {
        key = new ECKeyGenerator(Curve.P_256).keyID("one").generate();
        JwksCache keys =
                JwksCache.of(
                        (_, _) -> new JWKSet(key).toString().getBytes(StandardCharsets.UTF_8),
                        RealPlatform.at(directory));
        sasl =
                new SaslHandler(
                        new Users(),
                        null,
                        new OAuthBearerLogin(
                                new OAuthBearerVerifier(
                                        keys,
                                        ISSUER + "/keys",
                                        new JwtRequirements(ISSUER, List.of("kafka"), List.of()),
                                        "sub",
                                        _ -> false,
                                        clock),
                                false,
                                clock),
                        true);
    }

    private String token(String user) throws Exception {
        SignedJWT token =
                new SignedJWT(
                        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(),
                        new JWTClaimsSet.Builder()
                                .issuer(ISSUER)
                                .audience("kafka")
                                .subject(user)
                                .claim("exp", (clock.wallMs() + LIFETIME_MS) / 1000)
                                .build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    private ApiMessage send(AbstractRequest request) throws Exception {
        CompletableFuture<ApiMessage> response = new CompletableFuture<>();
        RequestContext context =
                new RequestContext(
                        new RequestHeader(request.apiKey(), request.version(), "test", 1),
                        "one",
                        InetAddress.getLoopbackAddress(),
                        KafkaPrincipal.ANONYMOUS,
                        new ListenerName("test"),
                        SecurityProtocol.SASL_PLAINTEXT,
                        ClientInformation.EMPTY,
                        false);
        sasl.handle(
                new KafkaCall(
                        context,
                        request,
                        request.version(),
                        caller,
                        ImmediateEventExecutor.INSTANCE,
                        response::complete),
                () -> response.cancel(false));
        return response.get(60, TimeUnit.SECONDS);
    }

    private SaslAuthenticateResponseData logIn(String header, String token, String extensions)
            throws Exception {
        send(
                new SaslHandshakeRequest(
                        new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), (short) 1));
        byte[] message =
                (header + "\1auth=Bearer " + token + "\1" + extensions + "\1")
                        .getBytes(StandardCharsets.UTF_8);
        return (SaslAuthenticateResponseData)
                send(
                        new SaslAuthenticateRequest(
                                new SaslAuthenticateRequestData().setAuthBytes(message),
                                (short) 2));
    }

    private SaslAuthenticateResponseData logIn(String token) throws Exception {
        return logIn("n,,", token, "");
    }

    @Test
    void aSessionExpiresWithItsTokenUnlessTheSameUserReauthenticates() throws Exception {
        assertThat(logIn(token("ann")).sessionLifetimeMs()).isEqualTo(LIFETIME_MS);
        clock.advance(Duration.ofMillis(LIFETIME_MS / 2));
        String renewed = token("ann");
        assertThat(logIn(renewed).errorCode()).isZero();

        clock.advance(Duration.ofMillis(LIFETIME_MS - 1));
        sasl.beforeRequest(ApiKeys.PRODUCE, caller);
        assertThat(logIn(token("bob")).errorCode())
                .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());

        clock.advance(Duration.ofMillis(1));
        assertThat(logIn(renewed).errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThatThrownBy(() -> sasl.beforeRequest(ApiKeys.PRODUCE, caller))
                .isInstanceOf(IOException.class);
    }

    @Test
    void malformedMessagesAndOtherAuthorizationIdsAreRejected() throws Exception {
        String token = token("ann");
        assertThat(
                        List.of(
                                logIn("n,a=bob,", token, ""),
                                logIn("x", token, ""),
                                logIn("n,a=" + "a".repeat(30_000) + ",", token, ""),
                                logIn("n,,", token, "a=b\1".repeat(20_000)),
                                logIn(token(null))))
                .allMatch(
                        response ->
                                response.errorCode() == Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(caller.principal()).isNull();

        assertThat(logIn("n,a=ann,", token, "trace=1\1").errorCode()).isZero();
    }
}
