package io.mainstay.kernel.cluster;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/// The token that an operator copies to a new node: the cluster's CA fingerprint and a secret.
///
/// @param fingerprint the CA fingerprint, 32 bytes
/// @param secret 16 bytes
record JoinToken(byte[] fingerprint, byte[] secret) {

    static final int SECRET_BYTES = 16;
    private static final int FINGERPRINT_BYTES = 32;

    /// Returns the token as URL-safe Base64: letters, digits, `-` and `_`.
    String encode() {
        byte[] all = Arrays.copyOf(fingerprint, FINGERPRINT_BYTES + SECRET_BYTES);
        System.arraycopy(secret, 0, all, FINGERPRINT_BYTES, SECRET_BYTES);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(all);
    }

    /// @throws IllegalArgumentException with a user-facing message
    static JoinToken parse(String text) {
        byte[] all;
        try {
            all = Base64.getUrlDecoder().decode(text.strip().getBytes(StandardCharsets.US_ASCII));
        } catch (IllegalArgumentException e) {
            all = new byte[0];
        }
        if (all.length != FINGERPRINT_BYTES + SECRET_BYTES) {
            throw new IllegalArgumentException(
                    "Invalid join token: copy the whole token that 'mainstay cluster invite' prints.");
        }
        return new JoinToken(
                Arrays.copyOf(all, FINGERPRINT_BYTES),
                Arrays.copyOfRange(all, FINGERPRINT_BYTES, all.length));
    }

    /// Returns the hash that the log stores instead of the secret. It cannot be used to join.
    static String hash(byte[] secret) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(secret));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static JoinToken of(ClusterCa authority, byte[] secret) {
        try {
            return new JoinToken(authority.fingerprint(), secret);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
