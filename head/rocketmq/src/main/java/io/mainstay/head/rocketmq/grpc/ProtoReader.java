package io.mainstay.head.rocketmq.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// The fields of one protobuf message. Nested messages are parsed on demand, and the number of fields is limited, so a request takes little more memory than its bytes.
///
/// Every method throws an [RpcException] for malformed input. An absent field has its default value.
final class ProtoReader {
    private static final int MAX_FIELDS = 1_100;

    /// The range of a protobuf `Duration`: 10,000 years.
    private static final long MAX_SECONDS = 315_576_000_000L;

    private record Field(int number, long varint, ByteString bytes) {}

    private static final Field ABSENT = new Field(0, 0, ByteString.EMPTY);

    private final List<Field> fields = new ArrayList<>();

    ProtoReader(byte[] message) {
        this(UnsafeByteOperations.unsafeWrap(message));
    }

    private ProtoReader(ByteString message) {
        CodedInputStream in = message.newCodedInput();
        in.enableAliasing(true);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int number = WireFormat.getTagFieldNumber(tag);
                switch (WireFormat.getTagWireType(tag)) {
                    case WireFormat.WIRETYPE_VARINT ->
                            fields.add(new Field(number, in.readInt64(), ByteString.EMPTY));
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED ->
                            fields.add(new Field(number, 0, in.readBytes()));
                    case WireFormat.WIRETYPE_FIXED32, WireFormat.WIRETYPE_FIXED64 ->
                            in.skipField(tag);
                    default -> throw malformed("unsupported wire type in field " + number);
                }
                if (fields.size() > MAX_FIELDS) {
                    throw malformed("a message has more than " + MAX_FIELDS + " fields or entries");
                }
            }
        } catch (IOException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    private static RpcException malformed(String reason) {
        return new RpcException(RpcCode.BAD_REQUEST, "Malformed request: " + reason);
    }

    private Field last(int number) {
        for (Field field : fields.reversed()) {
            if (field.number() == number) {
                return field;
            }
        }
        return ABSENT;
    }

    boolean has(int field) {
        return last(field).number() == field;
    }

    int integer(int field) {
        return (int) last(field).varint();
    }

    byte[] bytes(int field) {
        return last(field).bytes().toByteArray();
    }

    String string(int field) {
        return decode(last(field).bytes());
    }

    ProtoReader message(int field) {
        return new ProtoReader(last(field).bytes());
    }

    /// Reads a `Duration` or `Timestamp {1 seconds, 2 nanos}`, rounded up.
    long millis(int field) {
        ProtoReader time = message(field);
        long seconds = time.last(1).varint();
        if (seconds < -MAX_SECONDS || seconds > MAX_SECONDS) {
            throw malformed("the time in field " + field + " is out of range");
        }
        return seconds * 1_000 + Math.ceilDiv(time.integer(2), 1_000_000);
    }

    <T> List<T> messages(int field, Function<ProtoReader, T> decoder) {
        return repeated(field).map(ProtoReader::new).map(decoder).toList();
    }

    List<String> strings(int field) {
        return repeated(field).map(ProtoReader::decode).toList();
    }

    private Stream<ByteString> repeated(int number) {
        return fields.stream().filter(field -> field.number() == number).map(Field::bytes);
    }

    private static String decode(ByteString bytes) {
        if (!bytes.isValidUtf8()) {
            throw malformed("a string is not UTF-8");
        }
        return bytes.toStringUtf8();
    }
}
