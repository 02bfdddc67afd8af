package io.mainstay.head.eureka;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Encodes and decodes percent-encoded UTF-8 in paths and queries (RFC 3986).
///
/// [#firstQueryValue] returns `null` for a missing parameter. It compares names without decoding
/// them, because Eureka's are plain letters.
final class PercentCoding {

    private PercentCoding() {}

    /// Decodes one path segment; `+` is literal.
    static String decodeSegment(String raw) throws InvalidEurekaInputException {
        return decode(raw, false);
    }

    /// Encodes a string as one path segment.
    static String encodeSegment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static @Nullable String firstQueryValue(@Nullable String query, String name)
            throws InvalidEurekaInputException {
        if (query == null) {
            return null;
        }
        int at = 0;
        while (at < query.length()) {
            int end = query.indexOf('&', at);
            end = end < 0 ? query.length() : end;
            int value = at + name.length();
            if (value < end && query.charAt(value) == '=' && query.startsWith(name, at)) {
                return decode(query.substring(value + 1, end), true);
            }
            at = end + 1;
        }
        return null;
    }

    /// Decodes all parameters of a raw query. As in Eureka, the first value of a repeated parameter
    /// wins.
    static TreeMap<String, String> queryParameters(@Nullable String query)
            throws InvalidEurekaInputException {
        TreeMap<String, String> pairs = new TreeMap<>();
        if (query == null) {
            return pairs;
        }
        for (String pair : query.split("&")) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String name = equals < 0 ? pair : pair.substring(0, equals);
                String value = equals < 0 ? "" : pair.substring(equals + 1);
                putFirst(pairs, decode(name, true), decode(value, true));
            }
        }
        return pairs;
    }

    private static void putFirst(Map<String, String> pairs, String name, String value) {
        pairs.putIfAbsent(name, value);
    }

    private static String decode(String raw, boolean plusIsSpace)
            throws InvalidEurekaInputException {
        if (raw.indexOf('%') < 0 && (!plusIsSpace || raw.indexOf('+') < 0)) {
            return raw;
        }
        byte[] source = raw.getBytes(StandardCharsets.UTF_8);
        byte[] decoded = new byte[source.length];
        int length = 0;
        for (int i = 0; i < source.length; i++) {
            byte b = source[i];
            if (b == '%') {
                if (i + 2 >= source.length) {
                    throw new InvalidEurekaInputException(
                            "The URL ends with an incomplete percent-encoding.");
                }
                int value = hexDigit(source[i + 1]) << 4 | hexDigit(source[i + 2]);
                decoded[length++] = (byte) value;
                i += 2;
            } else {
                decoded[length++] = plusIsSpace && b == '+' ? (byte) ' ' : b;
            }
        }
        return new String(decoded, 0, length, StandardCharsets.UTF_8);
    }

    private static int hexDigit(byte digit) throws InvalidEurekaInputException {
        int value = Character.digit(digit, 16);
        if (value < 0) {
            throw new InvalidEurekaInputException(
                    "A % in the URL is not followed by two hex digits.");
        }
        return value;
    }
}
