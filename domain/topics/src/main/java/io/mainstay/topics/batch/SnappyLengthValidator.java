package io.mainstay.topics.batch;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.InvalidRecordException;

import java.nio.ByteBuffer;

/// Checks the lengths that snappy data declares, because the codec allocates from them unchecked.
///
/// The data is either one raw block (librdkafka), or snappy-java's stream: a header of 16 bytes,
/// then blocks that each follow their 4-byte length. Streams may be concatenated. A block begins
/// with its decompressed length as a varint.
final class SnappyLengthValidator {

    private static final long MAGIC = 0x82534E4150505900L;
    private static final int HEADER_BYTES = 16;

    /// The densest element of the format expands 3 bytes to 64.
    private static final int MAX_RATIO = 22;

    /// A block is decompressed as a whole, so this bounds the heap that one batch can use.
    private static final long MAX_BLOCK_BYTES =
            Math.min(BatchRules.MAX_DECOMPRESSED_RECORD_BYTES, HeapLimit.TOPIC_RECORD.value());

    private SnappyLengthValidator() {}

    /// @param data from index 0 to its limit
    /// @throws InvalidRecordException if a length is impossible or too large
    static void check(ByteBuffer data) {
        if (!isHeader(data, 0)) {
            checkBlock(data, 0, data.limit());
            return;
        }
        int at = 0;
        while (at < data.limit()) {
            if (isHeader(data, at)) {
                at += HEADER_BYTES;
                continue;
            }
            int left = data.limit() - at - Integer.BYTES;
            int length = left < 0 ? -1 : data.getInt(at);
            if (length < 0 || length > left) {
                throw new InvalidRecordException("a snappy block is truncated");
            }
            checkBlock(data, at + Integer.BYTES, length);
            at += Integer.BYTES + length;
        }
    }

    private static boolean isHeader(ByteBuffer data, int at) {
        return data.limit() - at >= HEADER_BYTES && data.getLong(at) == MAGIC;
    }

    private static void checkBlock(ByteBuffer data, int at, int length) {
        long declared = 0;
        for (int i = 0; i < Math.min(length, 5); i++) {
            byte next = data.get(at + i);
            declared |= (next & 0x7FL) << (7 * i);
            if (next >= 0) {
                long allowed = Math.min(MAX_BLOCK_BYTES, (long) MAX_RATIO * length);
                if (declared > allowed) {
                    throw new InvalidRecordException(
                            "a snappy block of %d bytes declares %d decompressed (allowed: %d)"
                                    .formatted(length, declared, allowed));
                }
                return;
            }
        }
        throw new InvalidRecordException("a snappy block has no valid length");
    }
}
