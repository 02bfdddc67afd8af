package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server-side SCRAM credentials of a password (RFC 5802): enough to verify a client's proof
/// and to authenticate the server in return.
///
/// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
/// @param iterations the PBKDF2 iteration count
public record ScramSecret(
        String mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {

    /// The string format of RFC 5803.
    private static final Pattern FORMAT =
            Pattern.compile("(SCRAM-SHA-(?:256|512))\\$(\\d{1,9}):([^$]+)\\$([^:]+):(.+)");

    /// Parses the RFC 5803 format. Returns `null` if the string does not match.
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

    /// Omits the keys.
    @Override
    public String toString() {
        return mechanism;
    }
}
