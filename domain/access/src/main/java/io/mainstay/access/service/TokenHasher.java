package io.mainstay.access.service;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Tokens are 256 random bits, so an unsalted digest tells nothing about them.
final class TokenHasher {

    private TokenHasher() {}

    /// SHA-256 as 64 hexadecimal digits.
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
