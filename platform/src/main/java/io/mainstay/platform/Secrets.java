package io.mainstay.platform;

import java.security.SecureRandom;
import java.util.Base64;

/// Generates cryptographically random values for passwords and tokens.
public final class Secrets {
    private static final SecureRandom RANDOM = new SecureRandom();

    private Secrets() {}

    /// Returns `bytes` random bytes.
    public static byte[] bytes(int bytes) {
        byte[] value = new byte[bytes];
        RANDOM.nextBytes(value);
        return value;
    }

    /// Returns `bytes` random bytes as URL-safe Base64 without padding. The text never starts with
    /// `-`, which a command line would take for an option.
    public static String text(int bytes) {
        String text;
        do {
            text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(bytes));
        } while (text.startsWith("-"));
        return text;
    }
}
