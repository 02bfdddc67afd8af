package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a server keeps of a password for SCRAM (RFC 5802): enough to check who knows it, and to prove that it knows it, too.
///
/// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
/// @param iterations of PBKDF2
public record ScramSecret(
        String mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {

    /// As RFC 5803 writes it.
    private static final Pattern FORMAT =
            Pattern.compile("(SCRAM-SHA-(?:256|512))\\$(\\d{1,9}):([^$]+)\\$([^:]+):(.+)");

    /// `null` if the text is none.
    public static @Nullable ScramSecret parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (!matcher.matches()) {
            return null;
        }
        Base64.Decoder decoder = Base64.getDecoder();
        return new ScramSecret(
                matcher.group(1),
                Integer.parseInt(matcher.group(2)),
                decoder.decode(matcher.group(3)),
                decoder.decode(matcher.group(4)),
                decoder.decode(matcher.group(5)));
    }

    public String encode() {
        Base64.Encoder encoder = Base64.getEncoder();
        return "%s$%d:%s$%s:%s"
                .formatted(
                        mechanism,
                        iterations,
                        encoder.encodeToString(salt),
                        encoder.encodeToString(storedKey),
                        encoder.encodeToString(serverKey));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ScramSecret secret && encode().equals(secret.encode());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(storedKey);
    }

    /// Never the keys.
    @Override
    public String toString() {
        return mechanism;
    }
}
