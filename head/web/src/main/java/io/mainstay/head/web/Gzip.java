package io.mainstay.head.web;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Packs and unpacks gzip in memory, within bounds.
public final class Gzip {

    /// A body of more than [#RATIO_FREE_BYTES] may be at most so many times its packed size: what packs better is made to harm.
    private static final int MAX_RATIO = 100;

    private static final int RATIO_FREE_BYTES = 64 << 10;
    private static final int BUFFER_BYTES = 8 << 10;

    private Gzip() {}

    /// What became of packed bytes.
    public sealed interface Result {}

    public record Decompressed(byte[] bytes) implements Result {}

    public record TooLarge() implements Result {}

    public record Corrupt() implements Result {}

    /// Unpacks up to `maxBytes`; stops at the first byte that is too much.
    public static Result decompress(byte[] compressed, int maxBytes) {
        long ratioBytes = Math.max(RATIO_FREE_BYTES, (long) MAX_RATIO * compressed.length);
        return decompress(compressed, Math.min(maxBytes, ratioBytes), 0);
    }

    /// Unpacks what was packed here and has `bytes` bytes.
    public static Result decompressTrusted(byte[] compressed, int bytes) {
        return decompress(compressed, bytes, bytes);
    }

    private static Result decompress(byte[] compressed, long limit, int expected) {
        ByteArrayOutputStream decompressed = new ByteArrayOutputStream(Math.max(BUFFER_BYTES, expected));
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

    /// Packs quickly rather than small: bodies are rebuilt at each change.
    public static byte[] compress(byte[] bytes) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(bytes.length / 4 + 64);
        try (GZIPOutputStream out = new FastGzip(compressed)) {
            out.write(bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return compressed.toByteArray();
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(ByteArrayOutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
