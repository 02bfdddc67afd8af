package io.mainstay.head.openwire.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.nio.charset.StandardCharsets;

/// The string encoding of `DataOutput.writeUTF`, without its length limit. It differs from UTF-8 in
/// U+0000 and in the characters above U+FFFF.
final class ModifiedUtf8 {

    private static final int MAX_SHORT_BYTES = 0xffff;

    private ModifiedUtf8() {}

    /// Whether the bytes are ASCII without U+0000, and so the same in both encodings.
    static boolean isPlain(byte[] bytes, int from) {
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] <= 0) {
                return false;
            }
        }
        return true;
    }

    static String readShort(ByteBuf in) {
        return decode(OpenWireValues.readBytes(in, in.readUnsignedShort()));
    }

    static String decode(byte[] bytes) {
        if (isPlain(bytes, 0)) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
        StringBuilder text = new StringBuilder(bytes.length);
        int at = 0;
        while (at < bytes.length) {
            int lead = bytes[at++] & 0xff;
            int following = Math.max(0, Integer.numberOfLeadingZeros(~(lead << 24)) - 1);
            if (lead >= 0x80 && (following == 0 || following > 3)) {
                throw malformed(at);
            }
            int codePoint = lead & (0x7f >> following);
            for (int i = 0; i < following; i++) {
                if (at == bytes.length || (bytes[at] & 0xc0) != 0x80) {
                    throw malformed(at);
                }
                codePoint = codePoint << 6 | (bytes[at++] & 0x3f);
            }
            text.appendCodePoint(codePoint);
        }
        return text.toString();
    }

    private static IllegalArgumentException malformed(int position) {
        return new IllegalArgumentException("malformed UTF-8 at byte " + position);
    }

    /// Writes a string with a two-byte length. One that is too long, which only another protocol
    /// can have sent, is truncated.
    static void writeShort(ByteBuf out, String text) {
        byte[] bytes = encode(text);
        if (bytes.length > MAX_SHORT_BYTES) {
            bytes = encode(text.substring(0, MAX_SHORT_BYTES / 3));
        }
        out.writeShort(bytes.length).writeBytes(bytes);
    }

    static byte[] encode(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (isPlain(utf8, 0)) {
            return utf8;
        }
        ByteBuf out = Unpooled.buffer(utf8.length);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != 0 && c < 0x80) {
                out.writeByte(c);
            } else if (c < 0x800) {
                out.writeByte(0xc0 | c >> 6).writeByte(0x80 | (c & 0x3f));
            } else {
                out.writeByte(0xe0 | c >> 12)
                        .writeByte(0x80 | (c >> 6 & 0x3f))
                        .writeByte(0x80 | (c & 0x3f));
            }
        }
        return ByteBufUtil.getBytes(out);
    }
}
