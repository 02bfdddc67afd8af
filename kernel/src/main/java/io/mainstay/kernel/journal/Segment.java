package io.mainstay.kernel.journal;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// One file of the journal: a file header, then records.
///
/// ```
///  0       8         12           16         24     32    36              64
///  +-------+---------+------------+----------+------+-----+----- ... -----+--------
///  | magic | version | totalBytes | sequence | salt | crc | zeros         | records
///  +-------+---------+------------+----------+------+-----+----- ... -----+--------
/// ```
/// A file is zero-filled once and then recycled with a new name, sequence and salt, so that an
/// fdatasync writes no metadata.
record Segment(String name, Disk.File file, long sequence, long salt) {

    static final String DIRECTORY = "journal";
    static final String SUFFIX = ".seg";
    static final String SPARE_PREFIX = "spare-";
    static final int FILE_HEADER_BYTES = 64;

    /// "MAINSTAY" in ASCII.
    private static final long MAGIC = 0x4D41494E53544159L;

    private static final int VERSION = 1;
    private static final int CRC_AT = 32;

    static String nameOf(long sequence) {
        return DIRECTORY + "/" + String.format("%016d", sequence) + SUFFIX;
    }

    /// Writes the file header that turns `file` into a new segment.
    static Segment initialize(String name, Disk.File file, long sequence, long salt, int totalBytes)
            throws IOException {
        ByteBuffer header = ByteBuffer.allocate(FILE_HEADER_BYTES);
        header.putLong(MAGIC).putInt(VERSION).putInt(totalBytes).putLong(sequence).putLong(salt);
        header.putInt(crc(header));
        header.position(FILE_HEADER_BYTES).flip();
        file.write(header, 0);
        return new Segment(name, file, sequence, salt);
    }

    /// Reads the file header, or returns `null` if it is incomplete or corrupt.
    static @Nullable FileHeader readFileHeader(Disk.File file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(FILE_HEADER_BYTES);
        if (file.read(header, 0) < FILE_HEADER_BYTES
                || header.getLong(0) != MAGIC
                || header.getInt(CRC_AT) != crc(header)) {
            return null;
        }
        return new FileHeader(
                header.getInt(8), header.getInt(12), header.getLong(16), header.getLong(24));
    }

    private static int crc(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.duplicate().clear().slice(0, CRC_AT));
        return (int) crc.getValue();
    }

    record FileHeader(int version, int totalBytes, long sequence, long salt) {

        boolean isKnownVersion() {
            return version == VERSION;
        }
    }
}
