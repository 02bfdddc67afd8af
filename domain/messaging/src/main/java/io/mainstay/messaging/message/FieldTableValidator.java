package io.mainstay.messaging.message;

import static io.mainstay.messaging.message.FieldTableCodec.checkNesting;
import static io.mainstay.messaging.message.FieldTableCodec.readLength;
import static io.mainstay.messaging.message.FieldTableCodec.requireBytes;

import java.nio.ByteBuffer;

/// Validates an encoded field table without decoding it. [FieldTableReader] can read every table
/// that passes.
final class FieldTableValidator {

    private FieldTableValidator() {}

    static void validateTable(ByteBuffer source, int level) throws FieldTableException {
        checkNesting(level);
        int end = readEndPosition(source, "a field table");
        int limit = source.limit();
        source.limit(end);
        while (source.hasRemaining()) {
            requireBytes(source, 1, "the length of a short string");
            skip(source, source.get() & 0xff);
            validateValue(source, level);
        }
        source.limit(limit);
    }

    private static void validateArray(ByteBuffer source, int level) throws FieldTableException {
        checkNesting(level);
        int end = readEndPosition(source, "an array");
        int limit = source.limit();
        source.limit(end);
        while (source.hasRemaining()) {
            validateValue(source, level);
        }
        source.limit(limit);
    }

    private static void validateValue(ByteBuffer source, int level) throws FieldTableException {
        requireBytes(source, 1, "a field type");
        byte type = source.get();
        switch (type) {
            case 't', 'b', 'B' -> skip(source, 1);
            case 's', 'u' -> skip(source, 2);
            case 'I', 'i', 'f' -> skip(source, 4);
            case 'D' -> skip(source, 5);
            case 'l', 'L', 'd', 'T' -> skip(source, 8);
            case 'S', 'x' -> skip(source, readLength(source, "a long string"));
            case 'F' -> validateTable(source, level + 1);
            case 'A' -> validateArray(source, level + 1);
            case 'V' -> {}
            default -> throw FieldTableCodec.unknownType(type);
        }
    }

    private static int readEndPosition(ByteBuffer source, String what) throws FieldTableException {
        int length = readLength(source, what);
        return source.position() + length;
    }

    private static void skip(ByteBuffer source, int bytes) throws FieldTableException {
        requireBytes(source, bytes, "a field value");
        source.position(source.position() + bytes);
    }
}
