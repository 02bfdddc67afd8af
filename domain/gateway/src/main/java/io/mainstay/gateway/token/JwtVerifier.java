package io.mainstay.gateway.token;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.token.TokenVerdict.Forbidden;
import io.mainstay.gateway.token.TokenVerdict.Invalid;
import io.mainstay.gateway.token.TokenVerdict.UnknownKey;
import io.mainstay.gateway.token.TokenVerdict.Valid;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Verifies a signed JWT in compact form (RFC 7515, 7519). The key type restricts the algorithm;
/// the token alone never chooses it.
public final class JwtVerifier {

    /// The tolerated clock skew between the issuer and this node.
    private static final long MAX_CLOCK_SKEW_SECONDS = 60;

    private static final int MAX_TOKEN_CHARS = 16 << 10;
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    /// The JDK's name of a signature algorithm, and the key type that it requires.
    private record Algorithm(String name, String keyType) {}

    private static final Map<String, Algorithm> ALGORITHMS =
            Map.of(
                    "RS256", new Algorithm("SHA256withRSA", "RSA"),
                    "RS384", new Algorithm("SHA384withRSA", "RSA"),
                    "RS512", new Algorithm("SHA512withRSA", "RSA"),
                    "ES256", new Algorithm("SHA256withECDSAinP1363Format", "EC"),
                    "ES384", new Algorithm("SHA384withECDSAinP1363Format", "EC"),
                    "ES512", new Algorithm("SHA512withECDSAinP1363Format", "EC"));

    private JwtVerifier() {}

    /// @param nowMs the current Unix time
    public static TokenVerdict verify(String token, TokenRule rule, JwkSet keys, long nowMs) {
        String[] parts = token.length() > MAX_TOKEN_CHARS ? new String[0] : token.split("\\.", -1);
        if (parts.length != 3) {
            return new Invalid("The token is not a signed JWT");
        }
        try {
            JsonNode joseHeader = decodeObject(parts[0]);
            Algorithm algorithm = ALGORITHMS.get(text(joseHeader, "alg"));
            boolean allowed =
                    rule.algorithms().isEmpty()
                            || rule.algorithms().contains(text(joseHeader, "alg"));
            if (algorithm == null || !allowed || joseHeader.has("crit")) {
                return new Invalid(
                        "The token's signature algorithm or critical header is not accepted");
            }
            PublicKey key = keys.find(text(joseHeader, "kid"));
            if (key == null) {
                return new UnknownKey();
            }
            if (!key.getAlgorithm().equals(algorithm.keyType)) {
                return new Invalid("The token's signature algorithm does not match its key");
            }
            Signature signature = Signature.getInstance(algorithm.name);
            signature.initVerify(key);
            signature.update((parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII));
            if (!signature.verify(Base64.getUrlDecoder().decode(parts[2]))) {
                return new Invalid("The token's signature is invalid");
            }
            return validateClaims(decodeObject(parts[1]), rule, nowMs / 1_000);
        } catch (JacksonException | GeneralSecurityException | IllegalArgumentException malformed) {
            return new Invalid("The token is malformed");
        }
    }

    /// Returns a claim without verifying the signature. Use it only to select a route, never to
    /// authenticate.
    ///
    /// @param header the `Authorization` value, `Bearer …`
    public static @Nullable String unverifiedClaim(@Nullable String header, String claim) {
        String[] parts =
                header == null || header.length() > MAX_TOKEN_CHARS
                        ? new String[0]
                        : header.split("\\.", -1);
        if (parts.length != 3) {
            return null;
        }
        try {
            JsonNode value = decodeObject(parts[1]).path(claim);
            return value.isMissingNode()
                    ? null
                    : value.isString() ? value.stringValue() : value.toString();
        } catch (JacksonException | IllegalArgumentException unreadable) {
            return null;
        }
    }

    private static JsonNode decodeObject(String part) {
        JsonNode node = MAPPER.readTree(Base64.getUrlDecoder().decode(part));
        if (node instanceof ObjectNode) {
            return node;
        }
        throw new IllegalArgumentException("Not a JSON object");
    }

    private static String text(JsonNode node, String name) {
        JsonNode value = node.path(name);
        return value.isString() ? value.stringValue() : "";
    }

    private static TokenVerdict validateClaims(JsonNode claims, TokenRule rule, long nowSeconds) {
        JsonNode expiresAt = claims.path("exp");
        JsonNode notBefore = claims.path("nbf");
        if (!expiresAt.isNumber() || expiresAt.asLong() + MAX_CLOCK_SKEW_SECONDS <= nowSeconds) {
            return new Invalid("The token has expired");
        }
        if (notBefore.isNumber() && notBefore.asLong() - MAX_CLOCK_SKEW_SECONDS > nowSeconds) {
            return new Invalid("The token is not valid yet");
        }
        if (!rule.issuer().isEmpty() && !rule.issuer().equals(text(claims, "iss"))) {
            return new Invalid("The token's issuer is not accepted");
        }
        if (!rule.audiences().isEmpty()
                && texts(claims, "aud").stream().noneMatch(rule.audiences()::contains)) {
            return new Invalid("The token's audience is not accepted");
        }
        List<String> scopes = new ArrayList<>(texts(claims, "scope"));
        scopes.addAll(texts(claims, "scp"));
        if (!scopes.containsAll(rule.scopes())) {
            return new Forbidden("The token lacks the scope " + String.join(" ", rule.scopes()));
        }
        return new Valid(new Caller(text(claims, "sub"), flatten(claims)));
    }

    /// Returns all claims. A claim in a nested object is named `outer.inner`.
    private static Map<String, List<String>> flatten(JsonNode claims) {
        Map<String, List<String>> all = new HashMap<>();
        claims.forEachEntry(
                (name, value) -> {
                    if (value instanceof ObjectNode) {
                        value.forEachEntry(
                                (inner, innerValue) ->
                                        all.put(name + "." + inner, flatten(inner, innerValue)));
                    } else {
                        all.put(name, flatten(name, value));
                    }
                });
        return all;
    }

    private static List<String> flatten(String name, JsonNode value) {
        if (!value.isArray()) {
            String text = value.isString() ? value.stringValue() : value.toString();
            return name.equals("scope") || name.equals("scp")
                    ? List.of(text.split(" "))
                    : List.of(text);
        }
        List<String> texts = new ArrayList<>();
        value.forEach(
                element ->
                        texts.add(element.isString() ? element.stringValue() : element.toString()));
        return texts;
    }

    /// Returns a claim that is either an array or a space-separated string.
    private static List<String> texts(JsonNode claims, String name) {
        JsonNode value = claims.path(name);
        if (value.isString()) {
            return Arrays.asList(value.stringValue().split(" "));
        }
        List<String> texts = new ArrayList<>();
        value.forEach(element -> texts.add(element.isString() ? element.stringValue() : ""));
        return texts;
    }
}
