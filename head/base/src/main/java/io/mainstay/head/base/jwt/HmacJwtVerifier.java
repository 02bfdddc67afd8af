package io.mainstay.head.base.jwt;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.MACVerifier;

import java.util.Arrays;

/// Verifies JWTs that are signed with a shared secret: HS256, HS384 and HS512.
public final class HmacJwtVerifier {

    /// The block size of SHA-256, which is the smallest of the three.
    private static final int BLOCK_BYTES = 64;

    private HmacJwtVerifier() {}

    /// @param secret of any length; the caller decides whether it is long enough
    /// @param requiresExpiry whether a token without `exp` is rejected
    public static JwtResult verify(
            String token,
            byte[] secret,
            JwtRequirements required,
            boolean requiresExpiry,
            long nowMs) {
        // HMAC pads a key with zeros to a block (RFC 2104), so this is the same key in a length
        // that
        // Nimbus accepts.
        byte[] key = Arrays.copyOf(secret, Math.max(secret.length, BLOCK_BYTES));
        return JwtVerifier.parseAndCheck(
                token,
                parsed -> {
                    if (!JwtVerifier.isAccepted(
                            parsed.getHeader(), JWSAlgorithm.Family.HMAC_SHA, required)) {
                        return JwtVerifier.HEADER_REJECTED;
                    }
                    return parsed.verify(new MACVerifier(key))
                            ? JwtVerifier.verifyClaims(parsed, required, requiresExpiry, nowMs)
                            : new JwtResult.Rejected("The token's signature is invalid");
                });
    }
}
