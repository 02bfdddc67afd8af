package io.mainstay.head.seata;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;

import net.jpountz.lz4.LZ4BlockInputStream;
import net.jpountz.lz4.LZ4Factory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipInputStream;

/// Decompresses the bodies of clients that set `seata.transport.compressor`. Each frame names its
/// compressor, so this node's own frames are never compressed.
final class SeataDecompressor {

    private static final int NONE = 0;
    private static final int GZIP = 1;
    private static final int ZIP = 2;
    private static final int SEVEN_Z = 3;
    private static final int BZIP2 = 4;
    private static final int LZ4 = 5;
    private static final int DEFLATER = 6;
    private static final int ZSTD = 7;

    /// `magic (8) | token (1) | compressed length (4) | original length (4) | checksum (4)`
    private static final int LZ4_HEADER_BYTES = 21;

    private static final int LZ4_LENGTHS_AT = 9;

    /// The maximum number of output bytes per input byte in the LZ4 format.
    private static final int LZ4_MAX_RATIO = 255;

    /// A window of 8 MiB holds the largest body.
    private static final int ZSTD_MAX_WINDOW_LOG = 23;

    private SeataDecompressor() {}

    /// @throws IllegalArgumentException if the compressor is not supported, or the body is corrupt
    ///     or has more than `maxBytes` after decompression
    static byte[] decompress(int compressor, byte[] body, int maxBytes) {
        if (compressor == NONE) {
            return body;
        }
        try (InputStream in = open(compressor, body, maxBytes)) {
            byte[] plain = in.readNBytes(maxBytes + 1);
            if (plain.length > maxBytes) {
                throw new IOException("the data exceeds " + maxBytes + " bytes");
            }
            return plain;
        } catch (IOException | RuntimeException failure) {
            throw new IllegalArgumentException(
                    "cannot decompress a message with compressor %d: %s"
                            .formatted(compressor, failure.getMessage()),
                    failure);
        }
    }

    private static InputStream open(int compressor, byte[] body, int maxBytes) throws IOException {
        InputStream raw = new ByteArrayInputStream(body);
        return switch (compressor) {
            case GZIP -> new GZIPInputStream(raw);
            case DEFLATER -> new InflaterInputStream(raw);
            case ZSTD -> new ZstdInputStreamNoFinalizer(raw).setLongMax(ZSTD_MAX_WINDOW_LOG);
            case BZIP2 -> new ByteArrayInputStream(Bzip2Decompressor.decompress(body, maxBytes));
            case SEVEN_Z -> SevenZDecompressor.open(raw);
            case ZIP -> {
                ZipInputStream zip = new ZipInputStream(raw);
                zip.getNextEntry();
                yield zip;
            }
            case LZ4 -> {
                checkLz4Lengths(body, maxBytes);
                yield LZ4BlockInputStream.newBuilder()
                        .withDecompressor(LZ4Factory.safeInstance().safeDecompressor())
                        .build(raw);
            }
            default ->
                    throw new IOException(
                            "set seata.transport.compressor to none, gzip, zip, sevenz, bzip2, lz4, deflater or zstd");
        };
    }

    /// The library allocates the lengths that a block declares.
    private static void checkLz4Lengths(byte[] body, int maxBytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; body.length - at >= LZ4_HEADER_BYTES; ) {
            int compressed = in.getInt(at + LZ4_LENGTHS_AT);
            int original = in.getInt(at + LZ4_LENGTHS_AT + Integer.BYTES);
            at += LZ4_HEADER_BYTES;
            if (compressed < 0
                    || compressed > body.length - at
                    || original > Math.min(maxBytes, (long) LZ4_MAX_RATIO * compressed)) {
                throw new IOException("a block has an invalid length");
            }
            at += compressed;
        }
    }
}
