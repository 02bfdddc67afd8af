package io.mainstay.common.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Reads and verifies the frames of a backup. Confined to one thread; the caller owns the stream.
public final class BackupFrameReader {

    /// Frames are read in steps of this size, so that a false length allocates no memory.
    private static final int STEP_BYTES = 1 << 20;

    private final InputStream in;
    private final String name;
    private final CRC32C crc = new CRC32C();
    private byte[] bytes = new byte[STEP_BYTES];
    private long position;

    /// @param name the name of the backup, for error messages
    /// @throws IOException with a user-facing message if the stream is not a backup, or is from a
    ///     later release
    public BackupFrameReader(InputStream in, String name) throws IOException {
        this.in = in;
        this.name = name;
        byte[] line = in.readNBytes(BackupFrame.firstLine().length);
        String text = new String(line, StandardCharsets.US_ASCII);
        if (line.length >= 2 && line[0] == 0x1f && line[1] == (byte) 0x8b) {
            throw new IOException(name + " is compressed with gzip: decompress it first");
        }
        if (!text.startsWith(BackupFrame.MAGIC)) {
            throw new IOException(name + " is not a Mainstay backup");
        }
        if (!text.equals(new String(BackupFrame.firstLine(), StandardCharsets.US_ASCII))) {
            throw new IOException(
                    "%s has format %s, but this release reads format %d: restore it with the release that created it, or a later one"
                            .formatted(
                                    name,
                                    text.substring(BackupFrame.MAGIC.length()).strip(),
                                    BackupFrame.FORMAT));
        }
        crc.update(line);
        position = line.length;
    }

    /// Reads the next frame. No frame follows [BackupFrame.Type#END].
    ///
    /// @throws IOException with a user-facing message if the backup is corrupt, truncated or
    ///     [aborted][BackupFrame.Type#FAILED]
    public BackupFrame next() throws IOException {
        long start = position;
        fill(0, BackupFrame.HEADER_BYTES);
        ByteBuffer header = ByteBuffer.wrap(bytes);
        BackupFrame.Type type = BackupFrame.Type.of(header.get());
        int length = header.getInt();
        if (type == null || length < 0 || length > BackupFrame.MAX_BYTES) {
            throw corruptError(start);
        }
        crc.update(bytes, 0, BackupFrame.HEADER_BYTES);
        for (int at = 0; at < length; at += STEP_BYTES) {
            fill(at, Math.min(STEP_BYTES, length - at));
        }
        crc.update(bytes, 0, length);
        byte[] checksum = in.readNBytes(Integer.BYTES);
        position += checksum.length;
        if (checksum.length < Integer.BYTES) {
            throw truncatedError();
        }
        if (ByteBuffer.wrap(checksum).getInt() != (int) crc.getValue()) {
            throw corruptError(start);
        }
        if (type == BackupFrame.Type.FAILED) {
            throw new IOException(new String(bytes, 0, length, StandardCharsets.UTF_8));
        }
        return new BackupFrame(type, ByteBuffer.wrap(bytes, 0, length).slice());
    }

    /// Reads all remaining frames, and forwards those before the last.
    public void transferTo(BackupFrameSink sink) throws IOException {
        for (BackupFrame frame = next(); frame.type() != BackupFrame.Type.END; frame = next()) {
            sink.write(frame.type(), frame.payload());
        }
    }

    /// Returns the number of bytes read.
    public long position() {
        return position;
    }

    private void fill(int at, int count) throws IOException {
        if (bytes.length < at + count) {
            bytes = java.util.Arrays.copyOf(bytes, Math.max(at + count, 2 * bytes.length));
        }
        int read = in.readNBytes(bytes, at, count);
        position += read;
        if (read < count) {
            throw truncatedError();
        }
    }

    private IOException truncatedError() {
        return new IOException(
                "%s is truncated: it ends unexpectedly after %,d bytes".formatted(name, position));
    }

    private IOException corruptError(long from) {
        return new IOException(
                "%s is corrupt between bytes %,d and %,d".formatted(name, from, position));
    }
}
