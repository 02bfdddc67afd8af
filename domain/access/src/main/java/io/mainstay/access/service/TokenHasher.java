package io.mainstay.access.service;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Hashes tokens for storage. A token is 256 random bits, so an unsalted digest reveals nothing
/// about it.
final class TokenHasher {

    private TokenHasher() {}

    /// Returns the SHA-256 as 64 hexadecimal digits.
    static String digest(String token) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(token.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK lacks the required algorithm SHA-256", e);
        }
    }
}
