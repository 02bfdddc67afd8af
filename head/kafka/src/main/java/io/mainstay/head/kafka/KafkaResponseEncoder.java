package io.mainstay.head.kafka;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.api.StoredRecords.Piece;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.apache.kafka.common.requests.RequestHeader;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Serializes responses in Kafka's wire format: size, header, message.
final class KafkaResponseEncoder {

    /// Max size of a response apart from its records. A request can repeat a large item.
    private static final long MAX_BYTES = HeapLimit.KAFKA_RESPONSE.value();

    private KafkaResponseEncoder() {}

    /// Stands in for stored records in a response. Other code needs only their size.
    record RecordsRef(StoredRecords records) implements BaseRecords {
        @Override
        public int sizeInBytes() {
            return records.bytes();
        }

        @Override
        public RecordsSend<? extends BaseRecords> toSend() {
            throw new UnsupportedOperationException(
                    "Records are serialized by the response encoder, not through a Send");
        }
    }

    /// Writes a message without copying its records, and notes where they belong.
    private static final class SplittingWriter extends ByteBufferAccessor {
        private final List<Piece> parts = new ArrayList<>();
        private int from;

        SplittingWriter(ByteBuffer buffer) {
            super(buffer);
        }

        @Override
        public void writeRecords(BaseRecords records) {
            if (records instanceof RecordsRef(StoredRecords stored)) {
                endPart();
                parts.addAll(stored.pieces());
            } else {
                super.writeRecords(records);
            }
        }

        private void endPart() {
            int to = buffer().position();
            parts.add(Piece.of(buffer().slice(from, to - from)));
            from = to;
        }

        List<Piece> parts() {
            endPart();
            return parts;
        }
    }

    /// @param version the message's API version
    /// @return a [ByteBuf], or a [ChunkedFetchResponse] if the response is too large for one buffer
    static Object write(
            ByteBufAllocator allocator, RequestHeader request, short version, ApiMessage message) {
        ResponseHeaderData header = request.toResponseHeader().data();
        short headerVersion = request.apiKey().responseHeaderVersion(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        message.addSize(size, cache, version);
        // A negative size has overflowed.
        if (size.sizeExcludingZeroCopy() < 0 || size.sizeExcludingZeroCopy() > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "The response has more than %d bytes apart from records".formatted(MAX_BYTES));
        }
        int bytes = Integer.BYTES + size.totalSize();
        if (size.totalSize() > size.sizeExcludingZeroCopy()) {
            int bytesWithoutRecords = Integer.BYTES + size.sizeExcludingZeroCopy();
            SplittingWriter output = new SplittingWriter(ByteBuffer.allocate(bytesWithoutRecords));
            write(output, size.totalSize(), header, headerVersion, message, version, cache);
            ChunkedFetchResponse response = new ChunkedFetchResponse(output.parts(), bytes);
            return bytes <= ChunkedFetchResponse.CHUNK_BYTES
                    ? response.readChunk(allocator)
                    : response;
        }
        ByteBuf out = allocator.directBuffer(bytes, bytes);
        boolean written = false;
        try {
            SplittingWriter output = new SplittingWriter(out.nioBuffer(0, bytes));
            write(output, size.totalSize(), header, headerVersion, message, version, cache);
            out.writerIndex(bytes);
            written = true;
            return out;
        } finally {
            if (!written) {
                out.release();
            }
        }
    }

    private static void write(
            SplittingWriter output,
            int size,
            ResponseHeaderData header,
            short headerVersion,
            ApiMessage message,
            short version,
            ObjectSerializationCache cache) {
        output.writeInt(size);
        header.write(output, cache, headerVersion);
        message.write(output, cache, version);
    }
}
