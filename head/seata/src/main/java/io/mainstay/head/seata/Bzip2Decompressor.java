package io.mainstay.head.seata;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.compression.Bzip2Decoder;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Decompresses bzip2 with Netty's decoder. That decoder has no limit on its output, so the
/// allocator from which it takes a buffer for each block enforces one.
final class Bzip2Decompressor {

    /// Clients leave out the first two bytes of the format.
    private static final byte[] MAGIC = {'B', 'Z'};

    /// Enough for 8 MiB in the smallest blocks. Each block costs an allocation of up to 900 kB.
    private static final int MAX_BLOCKS = 128;

    private Bzip2Decompressor() {}

    /// @throws RuntimeException if the body is corrupt, or has more than `maxBytes`
    static byte[] decompress(byte[] body, int maxBytes) throws IOException {
        Bzip2Decoder decoder = new Bzip2Decoder();
        BlockAllocator allocator = new BlockAllocator(maxBytes);
        // The channel and its buffers hold nothing but heap, so they need not be closed.
        EmbeddedChannel channel = new EmbeddedChannel(decoder);
        channel.config().setAllocator(allocator);
        channel.writeInbound(Unpooled.copiedBuffer(MAGIC, body));
        if (!decoder.isClosed()) {
            throw new IOException("the data is truncated");
        }
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        for (ByteBuf block = channel.readInbound(); block != null; block = channel.readInbound()) {
            plain.writeBytes(ByteBufUtil.getBytes(block));
        }
        return plain.toByteArray();
    }

    private static final class BlockAllocator extends AbstractByteBufAllocator {

        private final List<ByteBuf> blocks = new ArrayList<>();
        private final int maxBytes;

        BlockAllocator(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            if (blocks.size() == MAX_BLOCKS) {
                throw new IllegalArgumentException(
                        "the data has more than " + MAX_BLOCKS + " blocks");
            }
            int remaining = maxBytes - blocks.stream().mapToInt(ByteBuf::writerIndex).sum();
            blocks.add(Unpooled.buffer(Math.min(initialCapacity, remaining), remaining));
            return blocks.getLast();
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return newHeapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }
}
