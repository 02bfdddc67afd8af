package io.mainstay.head.base.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;

import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// An issuer's public key for signatures. The key decides the algorithms; a token never does.
///
/// @param id the `kid`; empty if the key has none
record SigningKey(String id, Set<JWSAlgorithm> algorithms, SignatureCheck check) {

    private static final int MIN_RSA_BITS = 2_048;

    private static final Set<Curve> EC_CURVES = Set.of(Curve.P_256, Curve.P_384, Curve.P_521);

    /// The bytes of a SubjectPublicKeyInfo that precede the raw key (RFC 8410), in hex.
    private static final Map<Curve, String> EDWARDS_PREFIXES =
            Map.of(
                    Curve.Ed25519, "302a300506032b6570032100",
                    Curve.Ed448, "3043300506032b6571033a00");

    interface SignatureCheck {
        boolean isValid(JWSObject token) throws JOSEException, GeneralSecurityException;
    }

    /// Returns `null` for a key that is symmetric, too short, or marked for another use.
    static @Nullable SigningKey of(JWK key) throws JOSEException, GeneralSecurityException {
        if ((key.getKeyUse() != null && !key.getKeyUse().equals(KeyUse.SIGNATURE))
                || (key.getKeyOperations() != null
                        && !key.getKeyOperations().contains(KeyOperation.VERIFY))) {
            return null;
        }
        return switch (key) {
            case RSAKey rsa
                    when rsa.getModulus().decodeToBigInteger().bitLength() >= MIN_RSA_BITS ->
                    of(key, new RSASSAVerifier(rsa));
            case ECKey ec when EC_CURVES.contains(ec.getCurve()) -> of(key, new ECDSAVerifier(ec));
            case OctetKeyPair pair when EDWARDS_PREFIXES.containsKey(pair.getCurve()) ->
                    edwards(pair);
            default -> null;
        };
    }

    private static SigningKey of(JWK key, JWSVerifier verifier) {
        return of(key, verifier.supportedJWSAlgorithms(), token -> token.verify(verifier));
    }

    private static SigningKey of(JWK key, Set<JWSAlgorithm> supported, SignatureCheck check) {
        return new SigningKey(
                Objects.requireNonNullElse(key.getKeyID(), ""),
                supported.stream()
                        .filter(one -> key.getAlgorithm() == null || one.equals(key.getAlgorithm()))
                        .collect(Collectors.toUnmodifiableSet()),
                check);
    }

    /// Uses the JDK's EdDSA, because Nimbus's verifier needs Google Tink.
    private static SigningKey edwards(OctetKeyPair key) throws GeneralSecurityException {
        HexFormat hex = HexFormat.of();
        byte[] encoded =
                hex.parseHex(
                        EDWARDS_PREFIXES.get(key.getCurve()) + hex.formatHex(key.getDecodedX()));
        PublicKey publicKey =
                KeyFactory.getInstance("EdDSA").generatePublic(new X509EncodedKeySpec(encoded));
        return of(
                key,
                Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.parse(key.getCurve().getName())),
                token -> {
                    Signature signature = Signature.getInstance("EdDSA");
                    signature.initVerify(publicKey);
                    signature.update(token.getSigningInput());
                    return signature.verify(token.getSignature().decode());
                });
    }

    boolean hasSigned(JWSObject token) {
        try {
            return check.isValid(token);
        } catch (JOSEException | GeneralSecurityException malformedSignature) {
            return false;
        }
    }
}
