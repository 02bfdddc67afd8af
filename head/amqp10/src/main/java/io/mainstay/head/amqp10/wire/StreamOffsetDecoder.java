package io.mainstay.head.amqp10.wire;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.DecodeException;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.StreamDecoderState;
import org.apache.qpid.protonj2.codec.decoders.AbstractDescribedTypeDecoder;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;

import java.io.InputStream;

/// Decodes RabbitMQ's stream offset filter, in which a timestamp and a number mean different things. protonj2 would decode both to `Long`.
public final class StreamOffsetDecoder extends AbstractDescribedTypeDecoder<DescribedType> {

    public static final String DESCRIPTOR = "rabbitmq:stream-offset-spec";

    @Override
    public Class<DescribedType> getTypeClass() {
        return DescribedType.class;
    }

    @Override
    public Symbol getDescriptorSymbol() {
        return Symbol.valueOf(DESCRIPTOR);
    }

    /// The filter has no numeric descriptor, but protonj2 needs one.
    @Override
    public UnsignedLong getDescriptorCode() {
        return UnsignedLong.valueOf(Long.MAX_VALUE);
    }

    @Override
    public DescribedType readValue(ProtonBuffer buffer, DecoderState state) {
        state.increaseDepth();
        Object value = ValueReader.read(buffer, state);
        state.decreaseDepth();
        return new UnknownDescribedType(getDescriptorSymbol(), value);
    }

    @Override
    public void skipValue(ProtonBuffer buffer, DecoderState state) {
        readValue(buffer, state);
    }

    @Override
    public DescribedType[] readArrayElements(ProtonBuffer buffer, DecoderState state, int count) {
        throw new DecodeException("An array of stream offsets is not allowed");
    }

    @Override
    public DescribedType readValue(InputStream stream, StreamDecoderState state) {
        throw new UnsupportedOperationException("Frames are decoded only from buffers");
    }

    @Override
    public void skipValue(InputStream stream, StreamDecoderState state) {
        throw new UnsupportedOperationException("Frames are decoded only from buffers");
    }

    @Override
    public DescribedType[] readArrayElements(
            InputStream stream, StreamDecoderState state, int count) {
        throw new UnsupportedOperationException("Frames are decoded only from buffers");
    }
}
