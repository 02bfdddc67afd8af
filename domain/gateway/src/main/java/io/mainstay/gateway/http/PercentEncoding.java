package io.mainstay.gateway.http;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Percent-encodes and decodes URL components.
public final class PercentEncoding {

    private static final String HEX = "0123456789ABCDEF";
    private static final String IN_QUERY = "-._~!$&'()*+,;=:@/?%";
    private static final String IN_PATH = "-._~!$&'()*+,;=:@/%";
    private static final String UNRESERVED = "-._~";

    private PercentEncoding() {}

    /// Decodes percent-encoded UTF-8. Malformed escapes are left unchanged.
    ///
    /// @param plusIsSpace whether `+` means a space, as in a query
    public static String decode(String text, boolean plusIsSpace) {
        if (text.indexOf('%') < 0 && (!plusIsSpace || text.indexOf('+') < 0) && isAscii(text)) {
            return text;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int value = c == '%' ? escapedByte(text, i) : -1;
            if (value >= 0) {
                bytes.write(value);
                i += 2;
            } else {
                bytes.write(plusIsSpace && c == '+' ? ' ' : c);
            }
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 127) {
                return false;
            }
        }
        return true;
    }

    /// Returns the byte that the `%xx` at this index encodes, or -1 if the escape is malformed.
    static int escapedByte(String text, int at) {
        if (at + 2 >= text.length()) {
            return -1;
        }
        int high = Character.digit(text.charAt(at + 1), 16);
        int low = Character.digit(text.charAt(at + 2), 16);
        return high < 0 || low < 0 ? -1 : high * 16 + low;
    }

    /// Encodes everything except letters, digits and `-._~`.
    public static String encode(String text) {
        return encode(text, UNRESERVED);
    }

    /// Encodes the characters that are illegal in a query. Existing escapes are kept.
    public static String encodeQuery(String text) {
        return encode(text, IN_QUERY);
    }

    /// Encodes the characters that are illegal in a path. Existing escapes are kept.
    public static String encodePath(String text) {
        return encode(text, IN_PATH);
    }

    private static String encode(String text, String allowed) {
        StringBuilder encoded = new StringBuilder(text.length() + 8);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xff);
            boolean isAllowed =
                    (c >= 'a' && c <= 'z')
                            || (c >= 'A' && c <= 'Z')
                            || (c >= '0' && c <= '9')
                            || allowed.indexOf(c) >= 0;
            if (isAllowed) {
                encoded.append(c);
            } else {
                encoded.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
            }
        }
        return encoded.toString();
    }
}
