package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The parts of a published message that only AMQP 1.0 reads, stored in the header [MessageHeaders#AMQP10].
///
/// ```
/// +--------------+-----------+-------------------+------------------------------------------
/// | encoding (1) | count (2) | count × split (4) | annotations, properties, footer, as sent
/// +--------------+-----------+-------------------+------------------------------------------
/// ```
///
/// @param splits the lengths of all `data` sections but the last
record Envelope(BodyEncoding encoding, List<Integer> splits, MessageSections sections) {

    private static final int PREFIX_BYTES = 3;

    /// Returns `null` for a message that is only one `data` section.
    FieldValue.@Nullable Bytes encode() {
        List<ByteBuffer> parts =
                List.of(
                        sections.annotations.bytes(),
                        sections.propertiesBytes,
                        sections.applicationProperties.bytes(),
                        sections.footerBytes);
        int size = PREFIX_BYTES + Integer.BYTES * splits.size();
        for (ByteBuffer part : parts) {
            size += part.remaining();
        }
        if (size == PREFIX_BYTES && encoding == BodyEncoding.DATA) {
            return null;
        }
        ByteBuffer bytes =
                ByteBuffer.allocate(size)
                        .put((byte) encoding.number())
                        .putShort((short) splits.size());
        splits.forEach(bytes::putInt);
        parts.forEach(part -> bytes.put(part.duplicate()));
        return new FieldValue.Bytes(bytes.array());
    }

    /// Returns `null` if the message has no valid envelope. An AMQP 0-9-1 client can set any bytes.
    static @Nullable Envelope of(MessageProperties stored) {
        if (!(stored.headers().get(MessageHeaders.AMQP10)
                instanceof FieldValue.Bytes(byte[] value))) {
            return null;
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(value);
            BodyEncoding encoding = BodyEncoding.of(bytes.get());
            List<Integer> splits = new ArrayList<>();
            for (int count = bytes.getShort(); count > 0; count--) {
                splits.add(bytes.getInt());
            }
            return new Envelope(encoding, splits, MessageSections.parse(bytes.slice()));
        } catch (Amqp10Exception | BufferUnderflowException invalid) {
            return null;
        }
    }
}
