package io.mainstay.head.amqp10.wire;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.DecodeException;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.codec.decoders.ProtonDecoderFactory;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Date;
import java.util.function.Supplier;

/// Decodes untrusted AMQP values from an array, each after a [ValueScanner] has checked it. Confined to the thread that created it.
public final class ValueReader {

    private static final Decoder DECODER =
            ProtonDecoderFactory.create().registerDescribedTypeDecoder(new StreamOffsetDecoder());
    private static final Decoder SASL_DECODER = ProtonDecoderFactory.createSasl();
    private static final ThreadLocal<DecoderState> STATE =
            ThreadLocal.withInitial(DECODER::newDecoderState);

    /// The format codes from this one up are lists, maps and arrays.
    private static final int FIRST_COMPOUND_CODE = 0xc0;

    /// The bit of a format code that selects four-byte sizes and counts.
    private static final int WIDE = 0x10;

    private final ProtonBuffer buffer;
    private final DecoderState state = STATE.get();

    /// @param bytes a heap buffer. Positions of this reader count from its position
    public ValueReader(ByteBuffer bytes) {
        int length = bytes.remaining();
        buffer =
                new ProtonByteArrayBuffer(
                                bytes.array(),
                                bytes.arrayOffset() + bytes.position(),
                                length,
                                length)
                        .setWriteOffset(length);
    }

    public int position() {
        return buffer.getReadOffset();
    }

    public boolean hasRemaining() {
        return buffer.isReadable();
    }

    /// Returns the format code of the next value.
    public byte peekCode() throws Amqp10Exception {
        return decode(buffer::peekByte);
    }

    /// Whether the next value contains no others.
    public boolean isAtScalar() throws Amqp10Exception {
        byte code = peekCode();
        return code != EncodingCodes.DESCRIBED_TYPE_INDICATOR
                && code != EncodingCodes.LIST0
                && (code & 0xff) < FIRST_COMPOUND_CODE;
    }

    /// Reads a value. A timestamp becomes a `Date`, unless it is nested.
    public @Nullable Object read() throws Amqp10Exception {
        scan(true);
        try {
            return read(buffer, state);
        } catch (RuntimeException cause) {
            throw malformed(cause);
        }
    }

    static @Nullable Object read(ProtonBuffer buffer, DecoderState state) {
        boolean isTimestamp = buffer.peekByte() == EncodingCodes.TIMESTAMP;
        Object value = state.getDecoder().readObject(buffer, state);
        return isTimestamp ? new Date((Long) value) : value;
    }

    /// Reads the body of a SASL frame, with a decoder that knows no other described types.
    public @Nullable Object readSasl() throws Amqp10Exception {
        scan(true);
        return decode(() -> SASL_DECODER.readObject(buffer, SASL_DECODER.newDecoderState()));
    }

    /// Reads the descriptor of a described value, and returns the class that it stands for.
    public Class<?> readDescriptor() throws Amqp10Exception {
        scan(false);
        return decode(() -> DECODER.readNextTypeDecoder(buffer, state).getTypeClass());
    }

    /// Skips a value without looking at its elements.
    public void skip() throws Amqp10Exception {
        buffer.setReadOffset(scan(false));
    }

    private int scan(boolean deep) throws Amqp10Exception {
        try {
            return new ValueScanner(buffer).scan(deep);
        } catch (RuntimeException cause) {
            throw malformed(cause);
        }
    }

    /// Advances to the first byte of a string or binary value.
    public void enterBytes() throws Amqp10Exception {
        decode(() -> readNumber(buffer.readByte()));
    }

    /// Advances to the first element of a list or map, and returns the number of elements. Keys count as elements, and a null has none.
    public int enterCompound() throws Amqp10Exception {
        byte code = decode(buffer::readByte);
        if (code == EncodingCodes.NULL || code == EncodingCodes.LIST0) {
            return 0;
        }
        decode(() -> readNumber(code));
        int count = decode(() -> readNumber(code));
        if (count < 0 || count > buffer.getReadableBytes()) {
            throw Amqp10Exception.malformed("A list or map declares more elements than it has");
        }
        return count;
    }

    private int readNumber(byte code) {
        return (code & WIDE) == 0 ? buffer.readByte() & 0xff : buffer.readInt();
    }

    private static <T> T decode(Supplier<T> step) throws Amqp10Exception {
        try {
            return step.get();
        } catch (RuntimeException cause) {
            throw malformed(cause);
        }
    }

    /// protonj2 reports bad input with many kinds of unchecked exceptions, and may leave the nesting depth of its state raised.
    private static Amqp10Exception malformed(RuntimeException cause) {
        STATE.remove();
        return Amqp10Exception.malformed(
                cause instanceof DecodeException
                        ? "Malformed AMQP value: " + cause.getMessage()
                        : "Malformed or truncated AMQP value");
    }
}
