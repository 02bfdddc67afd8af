package io.mainstay.head.http.router;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Converts keys and values, which are bytes, to text and back. The text is UTF-8 in which `\xNN`
/// stands for one byte. Any other backslash is literal, so JSON values and glob patterns read as
/// they are.
public final class ByteText {

    private ByteText() {}

    public static String encode(byte[] bytes, int maxBytes) {
        int length = Math.min(bytes.length, maxBytes);
        String utf8 =
                PayloadText.decodeUtf8(ByteBuffer.wrap(bytes, 0, length), length < bytes.length);
        String raw =
                utf8 == null ? new String(bytes, 0, length, StandardCharsets.ISO_8859_1) : utf8;
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c < ' ' || c == 127 || (c > 127 && utf8 == null) || isEscape(raw, i)) {
                text.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }

    public static byte[] decode(String text) {
        String raw = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        byte[] bytes = new byte[raw.length()];
        int length = 0;
        for (int i = 0; i < raw.length(); ) {
            boolean escaped = isEscape(raw, i);
            bytes[length++] =
                    (byte) (escaped ? HexFormat.fromHexDigits(raw, i + 2, i + 4) : raw.charAt(i));
            i += escaped ? 4 : 1;
        }
        return Arrays.copyOf(bytes, length);
    }

    private static boolean isEscape(String text, int at) {
        return text.startsWith("\\x", at)
                && at + 3 < text.length()
                && HexFormat.isHexDigit(text.charAt(at + 2))
                && HexFormat.isHexDigit(text.charAt(at + 3));
    }
}
