package io.mainstay.head.web;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Compresses and decompresses gzip in memory, with size limits.
public final class Gzip {

    /// Max compression ratio of a body larger than [#RATIO_FREE_BYTES]. A higher ratio indicates a
    /// decompression bomb.
    private static final int MAX_RATIO = 100;

    private static final int RATIO_FREE_BYTES = 64 << 10;
    private static final int BUFFER_BYTES = 8 << 10;

    private Gzip() {}

    /// The result of decompression.
    public sealed interface Result {}

    public record Decompressed(byte[] bytes) implements Result {}

    public record TooLarge() implements Result {}

    public record Corrupt() implements Result {}

    /// Decompresses up to `maxBytes`, and stops as soon as the limit is exceeded.
    public static Result decompress(byte[] compressed, int maxBytes) {
        long ratioBytes = Math.max(RATIO_FREE_BYTES, (long) MAX_RATIO * compressed.length);
        return inflate(compressed, Math.min(maxBytes, ratioBytes));
    }

    private static Result inflate(byte[] compressed, long limit) {
        ByteArrayOutputStream decompressed = new ByteArrayOutputStream(BUFFER_BYTES);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                if (decompressed.size() + (long) n > limit) {
                    return new TooLarge();
                }
                decompressed.write(buffer, 0, n);
            }
        } catch (IOException corrupt) {
            return new Corrupt();
        }
        return new Decompressed(decompressed.toByteArray());
    }

    /// Compresses for speed rather than size, because bodies are rebuilt on every change.
    public static byte[] compress(byte[] bytes) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(bytes.length / 4 + 64);
        try (GZIPOutputStream out = new FastGzip(compressed)) {
            out.write(bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return compressed.toByteArray();
    }

    /// Returns a stream that compresses as [#compress] does. Closing it writes the rest.
    public static OutputStream newCompressor(ByteArrayOutputStream out) throws IOException {
        return new FastGzip(out);
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(ByteArrayOutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
