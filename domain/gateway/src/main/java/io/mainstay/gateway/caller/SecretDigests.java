package io.mainstay.gateway.caller;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Hashes API keys and passwords into their stored form: `sha256:` followed by the hex digest.
final class SecretDigests {

    private static final String SHA_256 = "sha256:";

    private SecretDigests() {}

    static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static String of(String text) {
        return SHA_256 + HexFormat.of().formatHex(sha256(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// Hashes a configured secret, unless it is empty or already a digest.
    static String toStoredForm(String configured) {
        return configured.isEmpty() || configured.matches(SHA_256 + "[0-9a-f]{64}")
                ? configured
                : of(configured);
    }

    static boolean constantTimeEquals(String one, String other) {
        return MessageDigest.isEqual(
                one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }
}
