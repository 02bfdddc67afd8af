package io.mainstay.head.amqp10.wire;

import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.EncoderState;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.codec.encoders.ProtonEncoderFactory;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// Encodes AMQP values into a growing array. Confined to the thread that created it.
public final class ValueWriter {

    private static final ThreadLocal<EncoderState> STATE =
            ThreadLocal.withInitial(() -> ProtonEncoderFactory.create().newEncoderState());
    private static final Encoder SASL_ENCODER = ProtonEncoderFactory.createSasl();
    private static final int INITIAL_BYTES = 128;

    private final ProtonByteArrayBuffer buffer = new ProtonByteArrayBuffer(INITIAL_BYTES);
    private final EncoderState state = STATE.get();

    /// A value that is written as it is.
    public record Encoded(ByteBuffer bytes) {}

    public ValueWriter write(@Nullable Object value) {
        if (value instanceof Encoded encoded) {
            append(encoded.bytes());
        } else if (value instanceof SaslPerformative) {
            SASL_ENCODER.writeObject(buffer, SASL_ENCODER.newEncoderState(), value);
        } else if (value instanceof List<?> list) {
            // protonj2 1.5 cannot encode a list that contains a null, even within a map.
            int start = beginCompound(EncodingCodes.LIST32);
            list.forEach(this::write);
            endCompound(start, list.size());
        } else if (value instanceof Map<?, ?> map) {
            int start = beginCompound(EncodingCodes.MAP32);
            map.forEach((key, element) -> write(key).write(element));
            endCompound(start, 2 * map.size());
        } else {
            state.getEncoder().writeObject(buffer, state, value);
        }
        return this;
    }

    /// Appends bytes that are already encoded, without consuming them.
    public ValueWriter append(ByteBuffer encoded) {
        buffer.ensureWritable(encoded.remaining()).writeBytes(encoded.duplicate());
        return this;
    }

    /// Writes the descriptor of a message section.
    public ValueWriter beginSection(UnsignedLong code) {
        buffer.writeByte(EncodingCodes.DESCRIBED_TYPE_INDICATOR)
                .writeByte(EncodingCodes.SMALLULONG)
                .writeByte(code.byteValue());
        return this;
    }

    /// Writes what precedes the bytes of a string or binary value.
    public ValueWriter beginBytes(boolean isString, int length) {
        if (length <= 0xff) {
            buffer.writeByte(isString ? EncodingCodes.STR8 : EncodingCodes.VBIN8)
                    .writeByte((byte) length);
        } else {
            buffer.writeByte(isString ? EncodingCodes.STR32 : EncodingCodes.VBIN32)
                    .writeInt(length);
        }
        return this;
    }

    /// Starts a `list32` or `map32`, and returns the position to pass to [#endCompound].
    public int beginCompound(byte code) {
        buffer.writeByte(code).writeInt(0).writeInt(0);
        return buffer.getWriteOffset() - Integer.BYTES;
    }

    public void endCompound(int countPosition, int elements) {
        buffer.setInt(countPosition - Integer.BYTES, buffer.getWriteOffset() - countPosition)
                .setInt(countPosition, elements);
    }

    /// Returns the encoded bytes without copying them.
    public ByteBuffer bytes() {
        return ByteBuffer.wrap(
                buffer.getReadableArray(),
                buffer.getReadableArrayOffset(),
                buffer.getReadableBytes());
    }
}
