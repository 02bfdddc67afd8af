package io.mainstay.head.base.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.RSAKey;

import io.mainstay.head.base.jwt.JwtResult.Rejected;
import io.mainstay.head.base.jwt.JwtResult.UnknownKey;
import io.mainstay.head.base.jwt.JwtResult.Verified;
import io.mainstay.platform.Clock;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Tokens are signed with the JDK alone. Downloads are faked, and run only when the test says so.
class JwksCacheTest {

    private static final String URL = "https://issuer.test/keys";
    private static final long NOW_MS = 1_000_000;
    private static final String CLAIMS = "{\"iss\":\"me\",\"aud\":\"shop\",\"exp\":2000}";
    private static final JwtRequirements SHOP =
            new JwtRequirements("me", List.of("shop"), List.of());
    private static final KeyPair RSA = generate("RSA", 2_048);

    private final Map<String, String> documents = new HashMap<>();
    private final List<String> downloads = new ArrayList<>();
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private final List<Long> delays = new ArrayList<>();
    private long nanos;

    private final JwksCache cache =
            new JwksCache(
                    this::download,
                    new Clock() {
                        @Override
                        public long wallMs() {
                            return NOW_MS;
                        }

                        @Override
                        public long nanoTime() {
                            return nanos;
                        }
                    },
                    (delay, work) -> {
                        delays.add(delay);
                        scheduled.add(work);
                    });

    private byte[] download(URI url, boolean configured) throws IOException {
        downloads.add(url + " " + configured);
        if (!documents.containsKey(url.toString())) {
            throw new IOException("down");
        }
        return documents.get(url.toString()).getBytes(UTF_8);
    }

    private static KeyPair generate(String algorithm, int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String rsaKey(KeyPair pair, String id) {
        return new RSAKey.Builder((RSAPublicKey) pair.getPublic()).keyID(id).build().toJSONString();
    }

    private static String keySet(String... keys) {
        return "{\"keys\":[" + String.join(",", keys) + "]}";
    }

    private void publish(String... keys) {
        documents.put(URL, keySet(keys));
        cache.prefetch(URL);
        scheduled.remove().run();
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String unsigned(String algorithm, String id, String claims) {
        String header = "{\"alg\":\"%s\",\"kid\":\"%s\"}".formatted(algorithm, id);
        return base64(header.getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
    }

    private static String sign(String input, String jdkAlgorithm, KeyPair pair) throws Exception {
        Signature signature = Signature.getInstance(jdkAlgorithm);
        if (jdkAlgorithm.equals("RSASSA-PSS")) {
            signature.setParameter(
                    new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        }
        signature.initSign(pair.getPrivate());
        signature.update(input.getBytes(UTF_8));
        return input + "." + base64(signature.sign());
    }

    private static String rs256(String id, String claims) throws Exception {
        return sign(unsigned("RS256", id, claims), "SHA256withRSA", RSA);
    }

    private JwtResult verify(String token) {
        return cache.verify(token, URL, SHOP, NOW_MS);
    }

    @Test
    void rsaAndEcSignaturesAreAcceptedBesideAnInvalidKey() throws Exception {
        KeyPair ec = generate("EC", 256);
        publish(
                "{\"kty\":\"RSA\"}",
                rsaKey(RSA, "r"),
                new ECKey.Builder(Curve.P_256, (ECPublicKey) ec.getPublic())
                        .keyID("e")
                        .build()
                        .toJSONString());

        for (String token :
                List.of(
                        rs256("r", CLAIMS),
                        rs256("", CLAIMS),
                        sign(unsigned("PS256", "r", CLAIMS), "RSASSA-PSS", RSA),
                        sign(unsigned("ES256", "e", CLAIMS), "SHA256withECDSAinP1363Format", ec))) {
            assertThat(verify(token)).isEqualTo(new Verified(CLAIMS));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ed25519", "Ed448"})
    void edDsaIsAccepted(String curve) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(curve);
        KeyPair pair = generator.generateKeyPair();
        byte[] encoded = pair.getPublic().getEncoded();
        publish(
                "{\"kty\":\"OKP\",\"kid\":\"k\",\"crv\":\"%s\",\"x\":\"%s\"}"
                        .formatted(curve, base64(Arrays.copyOfRange(encoded, 12, encoded.length))));
        String input = unsigned("EdDSA", "k", CLAIMS);

        assertThat(verify(sign(input, curve, pair))).isInstanceOf(Verified.class);
        assertThat(verify(sign(input, curve, generator.generateKeyPair())))
                .isInstanceOf(Rejected.class);
    }

    @Test
    void claimsAreComparedExactly() throws Exception {
        publish(rsaKey(RSA, "k"));

        for (String claims :
                List.of(
                        CLAIMS.replace("shop", "not the shop"),
                        CLAIMS.replace("\"aud\"", "\"x\""),
                        CLAIMS.replace("me", "you"),
                        CLAIMS.replace("2000", "940"),
                        CLAIMS.replace("\"exp\"", "\"x\""),
                        CLAIMS.replace("}", ",\"nbf\":1061}"),
                        "null")) {
            assertThat(verify(rs256("k", claims))).as(claims).isInstanceOf(Rejected.class);
        }
        assertThat(verify(rs256("k", CLAIMS.replace("\"shop\"", "[\"bank\",\"shop\"]"))))
                .isInstanceOf(Verified.class);
        assertThat(verify(rs256("k", CLAIMS.replace("2000", "941")))).isInstanceOf(Verified.class);
        assertThat(verify(rs256("k", CLAIMS.replace("}", ",\"jti\":7,\"iat\":\"today\"}"))))
                .isInstanceOf(Verified.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"use\":\"enc\"",
                "\"use\":\"tls\"",
                "\"key_ops\":[\"encrypt\"]",
                "\"alg\":\"RSA-OAEP\"",
                "\"alg\":\"PS256\""
            })
    void keysForAnotherUseAreRefused(String marker) throws Exception {
        publish(rsaKey(RSA, "k").replace("{", "{" + marker + ","), rsaKey(RSA, "plain"));

        assertThat(verify(rs256("k", CLAIMS))).isNotInstanceOf(Verified.class);
        assertThat(verify(rs256("plain", CLAIMS))).isInstanceOf(Verified.class);
    }

    @Test
    void unsignedSymmetricAndMalformedTokensAreRejected() throws Exception {
        byte[] secret = RSA.getPublic().getEncoded();
        publish(
                rsaKey(RSA, "k"),
                "{\"kty\":\"oct\",\"kid\":\"k\",\"k\":\"" + base64(secret) + "\"}");
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        String hs256 = unsigned("HS256", "k", CLAIMS);

        for (String token :
                List.of(
                        unsigned("none", "k", CLAIMS) + ".",
                        sign(unsigned("none", "k", CLAIMS), "SHA256withRSA", RSA),
                        hs256 + "." + base64(mac.doFinal(hs256.getBytes(UTF_8))),
                        rs256("k\",\"x\":1,\"crit\":[\"x\"],\"y\":\"", CLAIMS),
                        rs256("k", CLAIMS) + "!",
                        base64("null".getBytes(UTF_8)) + ".e30.AA",
                        base64(("{\"a\":" + "[".repeat(10_000)).getBytes(UTF_8)) + ".e30.AA")) {
            assertThat(verify(token)).as(token).isInstanceOf(Rejected.class);
        }
    }

    @Test
    void shortRsaKeysAreRefused() throws Exception {
        KeyPair weak = generate("RSA", 1_024);
        publish(rsaKey(weak, "k"));

        assertThat(verify(sign(unsigned("RS256", "k", CLAIMS), "SHA256withRSA", weak)))
                .isInstanceOf(UnknownKey.class);
    }

    @Test
    void aRotatedKeyIsFoundByOneDelayedDownloadOnAnotherThread() throws Exception {
        publish(rsaKey(RSA, "old"));
        documents.put(URL, keySet(rsaKey(RSA, "new")));
        assertThat(verify(rs256("new", CLAIMS))).isInstanceOf(UnknownKey.class);

        CompletableFuture<?> refresh = cache.refresh(URL);
        assertThat((Object) cache.refresh(URL)).isSameAs(refresh);
        assertThat(delays).containsExactly(0L, JwksCache.MIN_INTERVAL_NANOS);
        assertThat(downloads).hasSize(1);
        scheduled.remove().run();

        assertThat(refresh.isDone()).isTrue();
        assertThat(verify(rs256("new", CLAIMS))).isInstanceOf(Verified.class);
        assertThat(verify(rs256("old", CLAIMS))).isInstanceOf(UnknownKey.class);
    }

    @Test
    void oldKeysAreDownloadedAgainAndKeptIfThatFails() throws Exception {
        publish(rsaKey(RSA, "k"));
        documents.clear();
        nanos += TimeUnit.MINUTES.toNanos(6);

        assertThat(verify(rs256("k", CLAIMS))).isInstanceOf(Verified.class);
        scheduled.remove().run();

        assertThat(downloads).hasSize(2);
        assertThat(verify(rs256("k", CLAIMS))).isInstanceOf(Verified.class);
    }

    @Test
    void aDiscoveredUrlOnAnotherHostDoesNotCountAsConfigured() throws Exception {
        String discovery = "https://login.test/.well-known/openid-configuration";
        documents.put(discovery, "{\"jwks_uri\":\"" + URL + "\"}");
        documents.put(URL, keySet(rsaKey(RSA, "k")));

        cache.prefetch("issuer:https://login.test/");
        scheduled.remove().run();

        assertThat(downloads).containsExactly(discovery + " true", URL + " false");
        assertThat(cache.verify(rs256("k", CLAIMS), "issuer:https://login.test/", SHOP, NOW_MS))
                .isInstanceOf(Verified.class);
    }

    @Test
    void fuzzedTokensGetAResultAndFuzzedHeadersNeverPass() throws Exception {
        publish(rsaKey(RSA, "one"));
        String token = rs256("one", "{\"exp\":1}");
        String rest = token.substring(token.indexOf('.'));

        Fuzzer.ofText(token).run(500, input -> verify(new String(input, UTF_8)));
        Fuzzer.ofText("{\"alg\":\"RS256\",\"kid\":\"one\",\"x5c\":[],\"jwk\":{\"kty\":\"EC\"}}")
                .run(
                        500,
                        header ->
                                assertThat(verify(base64(header) + rest))
                                        .isNotInstanceOf(JwtResult.Verified.class));
    }
}
