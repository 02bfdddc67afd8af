package io.mainstay.head.rocketmq.wire;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;

import net.jpountz.lz4.LZ4FrameInputStream;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;

/// Decompresses the bodies that producers compress, so that the clients of other protocols can read them.
public final class BodyCompression {
    private static final int COMPRESSED = 1;

    /// 8 MiB, which suffices for the levels up to 19.
    private static final int MAX_ZSTD_WINDOW_LOG = 23;

    private BodyCompression() {}

    /// Returns the plain body, after checking its size.
    public static byte[] decompress(byte[] body, int systemFlags) {
        byte[] plain = body;
        if ((systemFlags & COMPRESSED) != 0) {
            try (InputStream in = open(new ByteArrayInputStream(body), (systemFlags >> 8) & 7)) {
                plain = in.readNBytes(Message.MAX_BODY_BYTES + 1);
            } catch (IOException | RuntimeException e) {
                throw BrokerException.invalidMessage(
                        "The message body cannot be decompressed: " + e.getMessage());
            }
        }
        Message.checkBodySize(plain);
        return plain;
    }

    private static InputStream open(InputStream compressed, int codec) throws IOException {
        return switch (codec) {
            case 0, 3 -> new InflaterInputStream(compressed);
            case 1 -> new LZ4FrameInputStream(compressed);
            case 2 -> new ZstdInputStreamNoFinalizer(compressed).setLongMax(MAX_ZSTD_WINDOW_LOG);
            default -> throw new IOException("unknown codec " + codec);
        };
    }
}
