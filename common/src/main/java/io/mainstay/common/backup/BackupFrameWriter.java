package io.mainstay.common.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Writes the frames of a backup. Confined to one thread; the caller owns the stream.
public final class BackupFrameWriter implements BackupFrameSink {

    private final OutputStream out;
    private final CRC32C crc = new CRC32C();
    private boolean started;

    public BackupFrameWriter(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(BackupFrame.Type type, ByteBuffer... parts) throws IOException {
        if (!started) {
            started = true;
            add(ByteBuffer.wrap(BackupFrame.firstLine()));
        }
        int length = 0;
        for (ByteBuffer part : parts) {
            length += part.remaining();
        }
        add(
                ByteBuffer.allocate(BackupFrame.HEADER_BYTES)
                        .put((byte) type.number())
                        .putInt(length)
                        .flip());
        for (ByteBuffer part : parts) {
            add(part.duplicate());
        }
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    /// Ends the backup as unusable.
    public void abort(IOException cause) throws IOException {
        write(
                BackupFrame.Type.FAILED,
                StandardCharsets.UTF_8.encode(String.valueOf(cause.getMessage())));
    }

    private void add(ByteBuffer bytes) throws IOException {
        crc.update(bytes.duplicate());
        if (bytes.hasArray()) {
            out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        } else {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            out.write(copy);
        }
    }
}
