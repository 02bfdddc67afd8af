package io.mainstay.head.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/// Compresses one body as it streams. Must be closed, because it holds off-heap memory.
final class GzipEncoder implements AutoCloseable {

    /// Takes half the time of the default level and compresses nearly as well.
    private static final int LEVEL = 4;

    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream out) throws IOException {
            super(out, 4 << 10, true);
            def.setLevel(LEVEL);
        }
    }

    /// Directs the compressed bytes to the current output buffer.
    private static final class SwitchableOutput extends OutputStream {
        private OutputStream out = nullOutputStream();

        @Override
        public void write(int one) throws IOException {
            out.write(one);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }
    }

    private final ByteBufAllocator allocator;
    private final SwitchableOutput output = new SwitchableOutput();
    private final boolean flushEachChunk;
    private ByteBuf pending;
    private final FastGzipStream compressor;

    /// @param flushEachChunk whether the client must be able to decompress each chunk as soon as it
    ///     arrives
    GzipEncoder(ByteBufAllocator allocator, boolean flushEachChunk) {
        this.allocator = allocator;
        this.flushEachChunk = flushEachChunk;
        this.pending = allocator.buffer();
        output.out = new ByteBufOutputStream(pending);
        try {
            this.compressor = new FastGzipStream(output);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// @param chunk released by this method
    /// @return the compressed bytes, possibly none; the caller must release them
    ByteBuf compress(ByteBuf chunk) {
        try {
            chunk.readBytes(compressor, chunk.readableBytes());
            if (flushEachChunk) {
                compressor.flush();
            }
            return takeOutput();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        } finally {
            chunk.release();
        }
    }

    /// Compresses a complete body.
    static byte[] compressAll(byte[] body) {
        try (GzipEncoder gzip = new GzipEncoder(PooledByteBufAllocator.DEFAULT, false)) {
            BodyAggregator all = new BodyAggregator(Integer.MAX_VALUE);
            for (ByteBuf part :
                    List.of(gzip.compress(Unpooled.wrappedBuffer(body)), gzip.finish())) {
                all.add(part);
                part.release();
            }
            return all.bytes();
        }
    }

    private ByteBuf takeOutput() {
        ByteBuf compressed = pending;
        pending = allocator.buffer();
        output.out = new ByteBufOutputStream(pending);
        return compressed;
    }

    /// Returns the remaining compressed bytes. The caller must release them.
    ByteBuf finish() {
        try {
            compressor.finish();
            return takeOutput();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public void close() {
        output.out = OutputStream.nullOutputStream();
        try {
            compressor.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        pending.release();
    }
}
