package io.mainstay.head.base.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.mainstay.head.base.jwt.JwtResult.Rejected;
import io.mainstay.head.base.jwt.JwtResult.UnknownKey;
import io.mainstay.head.base.jwt.JwtResult.Verified;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/// Verifies signed JWTs in compact form (RFC 7515, 7519) with the keys of one JWK set. Immutable,
/// and does no I/O.
final class JwtVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(JwtVerifier.class);

    /// The tolerated clock skew between the issuer and this node.
    private static final long MAX_CLOCK_SKEW_MS = 60_000;

    private static final int MAX_TOKEN_CHARS = 16 << 10;

    /// Nimbus skips characters outside Base64, which would give one token many spellings.
    private static final Pattern COMPACT =
            Pattern.compile("[\\w-]++={0,2}\\.[\\w-]++={0,2}\\.[\\w-]++={0,2}");

    static final JwtResult HEADER_REJECTED =
            new Rejected("The token's signature algorithm or critical header is not accepted");

    static final JwtVerifier WITHOUT_KEYS = new JwtVerifier(List.of());

    private final List<SigningKey> keys;

    private JwtVerifier(List<SigningKey> keys) {
        this.keys = List.copyOf(keys);
    }

    /// Parses a JWK set (RFC 7517). It skips unusable keys, so that they do not disable the others.
    static JwtVerifier parse(String jwkSet) throws ParseException {
        Map<String, Object>[] entries =
                JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(jwkSet), "keys");
        if (entries == null) {
            throw new ParseException("the document is not a JWK set", 0);
        }
        List<SigningKey> keys = new ArrayList<>();
        for (Map<String, Object> entry : entries) {
            try {
                SigningKey key = SigningKey.of(JWK.parse(entry));
                if (key != null) {
                    keys.add(key);
                }
            } catch (ParseException | JOSEException | GeneralSecurityException unusable) {
                LOG.debug("Skipping an invalid key of a JWK set", unusable);
            }
        }
        return new JwtVerifier(keys);
    }

    /// Returns the `jwks_uri` of an OpenID configuration.
    static String jwksUri(String configuration) throws ParseException {
        String uri = JSONObjectUtils.getString(JSONObjectUtils.parse(configuration), "jwks_uri");
        if (uri == null) {
            throw new ParseException("the OpenID configuration has no jwks_uri", 0);
        }
        return uri;
    }

    boolean hasKeys() {
        return !keys.isEmpty();
    }

    /// @param nowMs the current Unix time
    JwtResult verify(String token, JwtRequirements required, long nowMs) {
        return parseAndCheck(token, parsed -> verify(parsed, required, nowMs));
    }

    /// Verifies a parsed token.
    interface TokenCheck {
        JwtResult apply(SignedJWT token) throws ParseException, JOSEException;
    }

    static JwtResult parseAndCheck(String token, TokenCheck check) {
        if (token.length() > MAX_TOKEN_CHARS || !COMPACT.matcher(token).matches()) {
            return new Rejected("The token is not a signed JWT");
        }
        try {
            return check.apply(SignedJWT.parse(token));
        } catch (ParseException | JOSEException | RuntimeException malformed) {
            // Nimbus reports some malformed headers with unchecked exceptions.
            return new Rejected("The token is malformed");
        }
    }

    private JwtResult verify(SignedJWT token, JwtRequirements required, long nowMs)
            throws ParseException {
        JWSHeader header = token.getHeader();
        JWSAlgorithm algorithm = header.getAlgorithm();
        if (!isAccepted(header, JWSAlgorithm.Family.SIGNATURE, required)) {
            return HEADER_REJECTED;
        }
        String id = Objects.requireNonNullElse(header.getKeyID(), "");
        List<SigningKey> named =
                keys.stream().filter(key -> id.isEmpty() || key.id().equals(id)).toList();
        List<SigningKey> candidates =
                named.stream().filter(key -> key.algorithms().contains(algorithm)).toList();
        if (candidates.stream().anyMatch(key -> key.hasSigned(token))) {
            return verifyClaims(token, required, true, nowMs);
        }
        if (id.isEmpty() || named.isEmpty()) {
            return new UnknownKey();
        }
        return new Rejected(
                candidates.isEmpty()
                        ? "The token's signature algorithm does not match its key"
                        : "The token's signature is invalid");
    }

    static boolean isAccepted(
            JWSHeader header, Set<JWSAlgorithm> family, JwtRequirements required) {
        return family.contains(header.getAlgorithm())
                && (required.algorithms().isEmpty()
                        || required.algorithms().contains(header.getAlgorithm().getName()))
                && header.getCriticalParams() == null
                && header.isBase64URLEncodePayload();
    }

    static JwtResult verifyClaims(
            SignedJWT token, JwtRequirements required, boolean requiresExpiry, long nowMs)
            throws ParseException {
        // Nimbus would reject a token for the type of a claim that is not checked, such as `jti`.
        Map<String, Object> checked =
                new HashMap<>(JSONObjectUtils.parse(token.getPayload().toString()));
        checked.keySet().retainAll(Set.of("exp", "nbf", "iss", "aud"));
        JWTClaimsSet claims = JWTClaimsSet.parse(checked);
        if (claims.getExpirationTime() == null
                ? requiresExpiry
                : claims.getExpirationTime().getTime() <= nowMs - MAX_CLOCK_SKEW_MS) {
            return new Rejected("The token has expired");
        }
        if (claims.getNotBeforeTime() != null
                && claims.getNotBeforeTime().getTime() > nowMs + MAX_CLOCK_SKEW_MS) {
            return new Rejected("The token is not valid yet");
        }
        if (!required.issuer().isEmpty() && !required.issuer().equals(claims.getIssuer())) {
            return new Rejected("The token's issuer is not accepted");
        }
        if (!required.audiences().isEmpty()
                && required.audiences().stream().noneMatch(claims.getAudience()::contains)) {
            return new Rejected("The token's audience is not accepted");
        }
        return new Verified(token.getPayload().toString());
    }
}
