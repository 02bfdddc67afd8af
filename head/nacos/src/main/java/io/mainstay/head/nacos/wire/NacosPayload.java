package io.mainstay.head.nacos.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.io.UncheckedIOException;

/// The protobuf envelope of a gRPC message. Fields are decoded on demand, so that nothing is parsed before
/// the client is authenticated. Each accessor throws a [NacosException] for malformed input.
///
/// ```
/// Payload { 2: Metadata { 3: type, 7: map of headers, 8: clientIp }, 3: Any { 2: JSON } }
/// ```
public final class NacosPayload {
    private static final int METADATA = 2;
    private static final int BODY = 3;
    private static final int TYPE = 3;
    private static final int HEADERS = 7;
    private static final int CLIENT_IP = 8;
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int MAX_METADATA_BYTES = 16 << 10;

    private record Range(int start, int end) {
        static final Range ABSENT = new Range(0, 0);

        int length() {
            return end - start;
        }
    }

    private final byte[] bytes;
    private final Range metadata;

    public NacosPayload(byte[] bytes) {
        this.bytes = bytes;
        this.metadata = find(new Range(0, bytes.length), METADATA);
        if (metadata.length() > MAX_METADATA_BYTES) {
            throw NacosException.invalid("The metadata exceeds " + MAX_METADATA_BYTES + " bytes");
        }
    }

    /// Returns the name of the message, such as `ConfigQueryRequest`.
    public String type() {
        return text(find(metadata, TYPE));
    }

    public String clientIp() {
        return text(find(metadata, CLIENT_IP));
    }

    /// Returns an empty string if the header is absent. Names are case-insensitive.
    public String header(String name) {
        for (Range entry = find(metadata, HEADERS);
                !entry.equals(Range.ABSENT);
                entry = find(new Range(entry.end(), metadata.end()), HEADERS)) {
            Range key = find(entry, KEY);
            if (key.length() == name.length() && text(key).equalsIgnoreCase(name)) {
                return text(find(entry, VALUE));
            }
        }
        return "";
    }

    public NacosFields body() {
        Range json = find(find(new Range(0, bytes.length), BODY), VALUE);
        return NacosFields.parse(bytes, json.start(), json.length());
    }

    private String text(Range range) {
        return new String(bytes, range.start(), range.length(), UTF_8);
    }

    /// Returns the first length-delimited value of a field.
    private Range find(Range message, int field) {
        CodedInputStream in =
                CodedInputStream.newInstance(bytes, message.start(), message.length());
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == field
                        && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    int length = in.readRawVarint32();
                    int start = message.start() + in.getTotalBytesRead();
                    in.skipRawBytes(length);
                    return new Range(start, start + length);
                }
                in.skipField(tag);
            }
            return Range.ABSENT;
        } catch (IOException malformed) {
            throw NacosException.invalid("The message is not a valid protobuf Payload");
        }
    }

    /// Encodes a message without headers.
    public static byte[] encode(String type, byte[] json) {
        byte[] name = type.getBytes(UTF_8);
        byte[] encoded = new byte[nestedSize(name) + nestedSize(json)];
        CodedOutputStream out = CodedOutputStream.newInstance(encoded);
        try {
            writeNested(out, METADATA, TYPE, name);
            writeNested(out, BODY, VALUE, json);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return encoded;
    }

    /// Each tag takes one byte.
    private static int nestedSize(byte[] value) {
        int inner = 1 + CodedOutputStream.computeByteArraySizeNoTag(value);
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(inner) + inner;
    }

    private static void writeNested(CodedOutputStream out, int outer, int inner, byte[] value)
            throws IOException {
        out.writeTag(outer, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(CodedOutputStream.computeByteArraySize(inner, value));
        out.writeByteArray(inner, value);
    }
}
