package io.mainstay.it.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;

/// An OpenID provider on loopback that issues a token to every client. The client id is the token's
/// subject, and the scope its audience.
final class MockIdentityProvider implements AutoCloseable {

    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("one").generate();
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    MockIdentityProvider() throws IOException, JOSEException {
        server.createContext(
                "/.well-known/openid-configuration",
                exchange -> respond(exchange, "{\"jwks_uri\":\"" + issuer() + "/keys\"}"));
        server.createContext("/keys", exchange -> respond(exchange, new JWKSet(key).toString()));
        server.createContext(
                "/token",
                exchange -> respond(exchange, "{\"access_token\":\"" + token(exchange) + "\"}"));
        server.start();
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private String token(HttpExchange exchange) throws IOException {
        String basic =
                exchange.getRequestHeaders().getFirst("Authorization").substring("Basic ".length());
        String client =
                new String(Base64.getDecoder().decode(basic), StandardCharsets.UTF_8)
                        .replaceFirst(":.*", "");
        String scope =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
                        .replaceFirst(".*scope=([^&]*).*", "$1");
        long now = Instant.now().getEpochSecond();
        SignedJWT token =
                new SignedJWT(
                        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(),
                        new JWTClaimsSet.Builder()
                                .issuer(issuer())
                                .audience(scope)
                                .subject(client)
                                .claim("iat", now)
                                .claim("exp", now + 3_600)
                                .build());
        try {
            token.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new IOException(e);
        }
        return token.serialize();
    }

    private static void respond(HttpExchange exchange, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
