package io.mainstay.gateway.token;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The RSA and elliptic curve public keys of a token issuer, parsed from its JWK set (RFC 7517).
/// Immutable.
///
/// @param keys the keys by id; a key without an id is stored under ""
public record JwkSet(Map<String, PublicKey> keys) {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final int MIN_RSA_BITS = 2_048;

    private static final Map<String, String> CURVES =
            Map.of("P-256", "secp256r1", "P-384", "secp384r1", "P-521", "secp521r1");

    public JwkSet {
        keys = Map.copyOf(keys);
    }

    /// Parses a JWK set, skipping keys of other types and uses.
    ///
    /// @throws IllegalArgumentException if the JSON is not a JWK set, or has no usable key
    public static JwkSet of(byte[] json) {
        Map<String, PublicKey> keys = new HashMap<>();
        try {
            for (JsonNode key : MAPPER.readTree(json).path("keys")) {
                PublicKey publicKey = text(key, "use").equals("enc") ? null : parseKey(key);
                if (publicKey != null) {
                    keys.put(text(key, "kid"), publicKey);
                }
            }
        } catch (JacksonException | GeneralSecurityException invalid) {
            throw new IllegalArgumentException("Invalid JWK set: " + invalid.getMessage(), invalid);
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("The JWK set contains no usable RSA or EC key");
        }
        return new JwkSet(keys);
    }

    private static String text(JsonNode node, String name) {
        JsonNode value = node.path(name);
        return value.isString() ? value.stringValue() : "";
    }

    private static BigInteger number(JsonNode node, String name) {
        return new BigInteger(1, Base64.getUrlDecoder().decode(text(node, name)));
    }

    private static @Nullable PublicKey parseKey(JsonNode key) throws GeneralSecurityException {
        if (text(key, "kty").equals("RSA")) {
            BigInteger modulus = number(key, "n");
            return modulus.bitLength() < MIN_RSA_BITS
                    ? null
                    : KeyFactory.getInstance("RSA")
                            .generatePublic(new RSAPublicKeySpec(modulus, number(key, "e")));
        }
        String curve = CURVES.get(text(key, "crv"));
        if (!text(key, "kty").equals("EC") || curve == null) {
            return null;
        }
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(curve));
        return KeyFactory.getInstance("EC")
                .generatePublic(
                        new ECPublicKeySpec(
                                new ECPoint(number(key, "x"), number(key, "y")),
                                parameters.getParameterSpec(ECParameterSpec.class)));
    }

    /// Returns the key with this id. For an empty id, returns the only key if there is just one.
    @Nullable PublicKey find(String id) {
        PublicKey named = keys.get(id);
        return named != null || !id.isEmpty() || keys.size() > 1
                ? named
                : List.copyOf(keys.values()).getFirst();
    }
}
