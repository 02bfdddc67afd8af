package io.mainstay.head.nacos.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import java.util.Map;

/// Encodes payloads with the protobuf library, independently of [NacosPayload].
public final class TestPayloads {
    private TestPayloads() {}

    public static byte[] encode(String type, Map<String, String> headers, String json) {
        ByteString metadata = field(3, type);
        for (var header : headers.entrySet()) {
            metadata =
                    metadata.concat(
                            field(
                                    7,
                                    field(1, header.getKey()).concat(field(2, header.getValue()))));
        }
        return field(2, metadata).concat(field(3, field(2, json))).toByteArray();
    }

    static ByteString field(int number, String text) {
        return field(number, ByteString.copyFromUtf8(text));
    }

    static ByteString field(int number, ByteString value) {
        var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
        return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
    }
}
