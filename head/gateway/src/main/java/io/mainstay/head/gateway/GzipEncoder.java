package io.mainstay.head.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;

/// Packs one body while it passes. To be closed, since it holds memory outside of the heap.
final class GzipEncoder implements AutoCloseable {

    /// Half the time of the usual level, and nearly as small.
    private static final int LEVEL = 4;

    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream out) throws IOException {
            super(out, 4 << 10, true);
            def.setLevel(LEVEL);
        }
    }

    /// Where packed bytes go at this moment.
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

    /// @param flushEachChunk whether each piece must be readable as soon as it is here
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

    /// @param chunk released here
    /// @return the caller's; may be empty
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

    private ByteBuf takeOutput() {
        ByteBuf compressed = pending;
        pending = allocator.buffer();
        output.out = new ByteBufOutputStream(pending);
        return compressed;
    }

    /// What is left, the caller's.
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
