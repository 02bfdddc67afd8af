package io.mainstay.head.stomp;

import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Map;

/// A frame from a client.
///
/// @param headers unescaped, with the first value of a repeated name
record StompFrame(String command, Map<String, String> headers, byte[] body) {
    private static final int MAX_ID_CHARS = 1024;

    @Nullable String header(String name) {
        return headers.get(name);
    }

    boolean has(String name) {
        return headers.containsKey(name);
    }

    /// Returns a header that the connection retains, and whose length is therefore limited.
    @Nullable String id(String name) throws ClientException {
        String value = header(name);
        if (value != null && value.length() > MAX_ID_CHARS) {
            throw StompErrors.invalid(
                    "header '%s' is longer than %s characters".formatted(name, MAX_ID_CHARS));
        }
        return value;
    }

    String requireId(String name) throws ClientException {
        String value = id(name);
        if (value == null) {
            throw StompErrors.invalid("%s requires the header '%s'".formatted(command, name));
        }
        return value;
    }

    boolean flag(String name, boolean absent) throws ClientException {
        String value = header(name);
        if (value == null) {
            return absent;
        }
        return switch (value.trim().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalidHeader(name, "true or false");
        };
    }

    long number(String name, long min, long max, long absent) throws ClientException {
        String value = header(name);
        if (value == null) {
            return absent;
        }
        try {
            long number = Long.parseLong(value.trim());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Reported below.
        }
        throw invalidHeader(name, "a whole number from %s to %s".formatted(min, max));
    }

    ClientException invalidHeader(String name, String allowed) {
        return StompErrors.invalid(
                "header '%s' is '%s', allowed: %s".formatted(name, header(name), allowed));
    }
}
