package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.ValueReader;

import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// The message annotations or application properties of a message.
///
/// @param bytes the encoded section; empty if the message has none
/// @param entries by key: a string, or the number of an annotation
record MapSection(ByteBuffer bytes, Map<Object, Entry> entries) {

    static final MapSection ABSENT = new MapSection(MessageSections.NO_BYTES, Map.of());

    /// @param bytes the encoded key and value
    record Entry(@Nullable Object value, ByteBuffer bytes) {}

    static MapSection parse(ByteBuffer section) throws Amqp10Exception {
        ValueReader reader = new ValueReader(section);
        reader.readDescriptor();
        byte code = reader.peekCode();
        if (code != EncodingCodes.MAP8
                && code != EncodingCodes.MAP32
                && code != EncodingCodes.NULL) {
            throw Amqp10Exception.malformed("Annotations and application properties must be maps");
        }
        Map<Object, Entry> entries = new LinkedHashMap<>();
        int count = reader.enterCompound();
        for (int i = 0; i < count; i += 2) {
            int start = reader.position();
            Object key = reader.read();
            Object name = key instanceof UnsignedLong ? key : FieldValues.text(key);
            if (name == null) {
                throw Amqp10Exception.malformed(
                        "A property or annotation name must be a string or a symbol");
            }
            entries.put(
                    name,
                    new Entry(reader.read(), section.slice(start, reader.position() - start)));
        }
        if (2 * entries.size() != count || reader.hasRemaining()) {
            throw Amqp10Exception.malformed("A map has a duplicate key or a wrong size");
        }
        return new MapSection(section, entries);
    }

    @Nullable Object get(String name) {
        Entry entry = entries.get(name);
        return entry == null ? null : entry.value();
    }
}
