package io.mainstay.messaging.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Encodes the bodies of JMS map and stream messages as an AMQP 0-9-1 field array. A map alternates
/// names and values, because its names may be too long for a field table.
///
/// Values are those of a [FieldTable]. A Java `char` is a [FieldValue.UnsignedShort].
public final class StructuredBody {

    /// The max values in a body, with names and nested values. A value of one byte takes dozens of
    /// bytes of heap when it is decoded.
    public static final int MAX_VALUES = 200_000;

    private StructuredBody() {}

    /// @throws IllegalArgumentException if a value does not fit into a field table
    public static byte[] encodeList(List<Object> values) {
        return FieldTableWriter.encode(values);
    }

    /// @throws IllegalArgumentException if a value does not fit into a field table
    public static byte[] encodeMap(Map<String, Object> entries) {
        List<Object> values = new ArrayList<>();
        entries.forEach((name, value) -> Collections.addAll(values, name, value));
        return encodeList(values);
    }

    public static List<Object> decodeList(ByteBuffer body) throws FieldTableException {
        ByteBuffer source = body.duplicate();
        List<Object> values = new FieldTableReader(MAX_VALUES).readArray(source, 1);
        if (source.hasRemaining()) {
            throw new FieldTableException(source.remaining() + " unexpected bytes after the array");
        }
        return values;
    }

    public static Map<String, Object> decodeMap(ByteBuffer body) throws FieldTableException {
        Map<String, Object> entries = new LinkedHashMap<>();
        for (Iterator<Object> values = decodeList(body).iterator(); values.hasNext(); ) {
            if (!(values.next() instanceof String name) || !values.hasNext()) {
                throw new FieldTableException("a map body must alternate names and values");
            }
            entries.put(name, values.next());
        }
        return entries;
    }
}
