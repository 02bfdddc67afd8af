package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Finds one string header in encoded message properties without decoding the whole header table.
public final class HeaderScanner {

    private static final int CONTENT_TYPE = 0x8000;
    private static final int CONTENT_ENCODING = 0x4000;
    private static final int HEADERS = 0x2000;

    private HeaderScanner() {}

    /// Returns the value of a long-string or byte-array header, decoded as ISO 8859-1, or `null` if
    /// the header is absent or has another type. As in a [FieldTable], the last value of a name
    /// wins. Nested tables are not searched.
    ///
    /// @param properties validated flags and values, from [MessageProperties#bytes] or
    ///     [MessageProperties#stored]; the position is not changed
    /// @param name the encoded header name
    public static @Nullable String findString(ByteBuffer properties, byte[] name) {
        if (properties.remaining() < 2) {
            return null;
        }
        int flags = properties.getShort(properties.position()) & 0xffff;
        if ((flags & HEADERS) == 0) {
            return null;
        }
        ByteBuffer source = properties.slice();
        source.position(2);
        if ((flags & CONTENT_TYPE) != 0) {
            skip(source, source.get() & 0xff);
        }
        if ((flags & CONTENT_ENCODING) != 0) {
            skip(source, source.get() & 0xff);
        }
        int bytes = source.getInt();
        source.limit(source.position() + bytes);
        String found = null;
        while (source.hasRemaining()) {
            boolean matches = matchName(source, name);
            byte type = source.get();
            if (matches) {
                found = type == 'S' || type == 'x' ? readString(source) : null;
            }
            if (!matches || found == null) {
                skipValue(source, type);
            }
        }
        return found;
    }

    /// Consumes a field name and returns whether it equals `name`.
    private static boolean matchName(ByteBuffer source, byte[] name) {
        int length = source.get() & 0xff;
        int start = source.position();
        skip(source, length);
        if (length != name.length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (source.get(start + i) != name[i]) {
                return false;
            }
        }
        return true;
    }

    private static String readString(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static void skipValue(ByteBuffer source, byte type) {
        switch (type) {
            case 't', 'b', 'B' -> skip(source, 1);
            case 's', 'u' -> skip(source, 2);
            case 'I', 'i', 'f' -> skip(source, 4);
            case 'D' -> skip(source, 5);
            case 'l', 'L', 'd', 'T' -> skip(source, 8);
            case 'S', 'x', 'F', 'A' -> skip(source, source.getInt());
            case 'V' -> {}
            default ->
                    throw new IllegalStateException(
                            "Validated headers contain the unknown field type " + (char) type);
        }
    }

    private static void skip(ByteBuffer source, int bytes) {
        source.position(source.position() + bytes);
    }
}
