package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/// Tests signed tokens, with keys served by an issuer on loopback.
class JwtAuthenticationTest {

    private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();
    private static final long NEVER_EXPIRES = 4_000_000_000L;

    @TempDir Path directory;

    private static String encoded(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return TEXT.encodeToString(
                bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    private static String token(KeyPair keys, String head, String claims) throws Exception {
        String signed =
                TEXT.encodeToString(head.getBytes(StandardCharsets.UTF_8))
                        + "."
                        + TEXT.encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.US_ASCII));
        return signed + "." + TEXT.encodeToString(signature.sign());
    }

    @Test
    void onlyValidTokensAreAccepted() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2_048);
        KeyPair keys = generator.generateKeyPair();
        KeyPair others = generator.generateKeyPair();
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        String set =
                "{\"keys\":[{\"kty\":\"oct\",\"k\":\"AA\"},{\"kty\":\"RSA\",\"kid\":\"k1\",\"use\":\"sig\",\"n\":\"%s\",\"e\":\"%s\"}]}"
                        .formatted(encoded(key.getModulus()), encoded(key.getPublicExponent()));
        AtomicReference<String> published = new AtomicReference<>(set);
        try (ScriptedService issuer =
                        new ScriptedService(
                                (_, _, _, out) -> {
                                    ScriptedService.write(
                                            out,
                                            "HTTP/1.1 200 OK\r\nContent-Length: "
                                                    + published.get().length()
                                                    + "\r\n\r\n"
                                                    + published.get());
                                    return true;
                                });
                ScriptedService echo = ScriptedService.echo();
                GatewayFixture gateway = new GatewayFixture(directory)) {
            gateway.route(
                    "all",
                    echo.url(),
                    "RequireToken=" + issuer.url() + "/keys, http://issuer, shop");
            String head = "{\"alg\":\"RS256\",\"kid\":\"k1\"}";
            String good =
                    "{\"iss\":\"http://issuer\",\"aud\":[\"shop\"],\"sub\":\"ann\",\"exp\":%d}"
                            .formatted(NEVER_EXPIRES);
            String token = token(keys, head, good);

            assertThat(send(gateway, "Bearer " + token)).startsWith("HTTP/1.1 200");
            assertThat(send(gateway, "")).startsWith("HTTP/1.1 401").contains("token-missing");
            assertThat(send(gateway, "Basic YTpi")).contains("token-missing");
            assertThat(send(gateway, "Bearer " + token(others, head, good)))
                    .contains("signature is invalid");
            assertThat(
                            send(
                                    gateway,
                                    "Bearer " + token(keys, head, good.replace("4000000000", "1"))))
                    .contains("has expired");
            assertThat(send(gateway, "Bearer " + token(keys, head, good.replace("shop", "bank"))))
                    .contains("audience is not accepted");
            assertThat(
                            send(
                                    gateway,
                                    "Bearer " + token(keys, head, good.replace("//issuer", "//x"))))
                    .contains("issuer is not accepted");
            for (String algorithm : new String[] {"none", "HS256", "ES256", "RS257"}) {
                assertThat(
                                send(
                                        gateway,
                                        "Bearer "
                                                + token(
                                                        keys,
                                                        head.replace("RS256", algorithm),
                                                        good)))
                        .startsWith("HTTP/1.1 401");
            }
            for (String nonsense :
                    new String[] {"", "a", "a.b.c", "..", token + ".x", token.substring(9)}) {
                assertThat(send(gateway, "Bearer " + nonsense)).startsWith("HTTP/1.1 401");
            }
            assertThat(echo.heads()).hasSize(1);

            published.set(set.replace("\"k1\"", "\"k2\""));
            String rotated = token(keys, head.replace("k1", "k2"), good);
            assertThat(send(gateway, "Bearer " + rotated)).startsWith("HTTP/1.1 200");

            String jwt = "spring.security.oauth2.resourceserver.jwt.";
            gateway.setting(jwt + "jwk-set-uri", issuer.url() + "/keys")
                    .setting(jwt + "audiences", "bank, shop")
                    .routes(List.of());
            assertThat(send(gateway, "Bearer " + rotated)).startsWith("HTTP/1.1 200");
            gateway.setting(jwt + "jws-algorithms", "RS512").routes(List.of());
            assertThat(send(gateway, "Bearer " + rotated)).startsWith("HTTP/1.1 401");
        }
    }

    private static String send(GatewayFixture gateway, String credentials) throws Exception {
        String field = credentials.isEmpty() ? "" : "Authorization: " + credentials + "\r\n";
        return gateway.sendAndRead("GET /a HTTP/1.1\r\nHost: a\r\n" + field + "\r\n", 1);
    }
}
