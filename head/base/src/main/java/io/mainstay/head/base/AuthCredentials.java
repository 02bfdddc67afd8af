package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The credentials that a client presents, in the `Authorization` header or in its protocol's own
/// way.
public sealed interface AuthCredentials {

    /// Max length of a header value that is parsed, in characters. It has room for a provider's token of 16 KiB as a Basic password.
    int MAX_LENGTH = 24 << 10;

    /// RFC 7617; Eureka clients take it from the user info of their service URL.
    record Basic(String user, String password) implements AuthCredentials {
        /// Omits the password.
        @Override
        public String toString() {
            return "Basic " + user;
        }
    }

    /// RFC 6750.
    record Bearer(String token) implements AuthCredentials {
        /// Omits the token.
        @Override
        public String toString() {
            return "Bearer";
        }
    }

    /// A user name from a client certificate or a JWT that has been verified.
    record VerifiedName(String name) implements AuthCredentials {}

    /// Parses an `Authorization` header. Returns `null` if it is absent or malformed or uses
    /// another scheme.
    static @Nullable AuthCredentials parse(@Nullable String header) {
        if (header == null || header.length() > MAX_LENGTH) {
            return null;
        }
        if (header.regionMatches(true, 0, "Basic ", 0, 6)) {
            return basic(header.substring(6).strip());
        }
        if (header.regionMatches(true, 0, "Bearer ", 0, 7)) {
            String token = header.substring(7).strip();
            return token.isEmpty() ? null : new Bearer(token);
        }
        return null;
    }

    private static @Nullable AuthCredentials basic(String encoded) {
        byte[] decoded;
        try {
            decoded = Base64.getDecoder().decode(encoded);
        } catch (IllegalArgumentException notBase64) {
            // Treat malformed credentials as missing; the caller then responds with 401.
            return null;
        }
        String pair = new String(decoded, StandardCharsets.UTF_8);
        int colon = pair.indexOf(':');
        return colon < 0 ? null : new Basic(pair.substring(0, colon), pair.substring(colon + 1));
    }
}
