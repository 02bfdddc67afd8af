package io.mainstay.common.backup;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// One frame of a backup.
///
/// ```
/// MAINSTAY-BACKUP 1\n
/// type (1) | length (4) | payload | crc32c (4)     repeated, big-endian; the last frame is END
/// ```
/// Each checksum covers the whole backup up to that point. A missing, modified or reordered frame
/// is therefore detected at once. A missing end is detected too.
///
/// @param payload valid until the next frame is read
public record BackupFrame(Type type, ByteBuffer payload) {

    /// The format version that is written. Readers accept it and reject later versions.
    public static final int FORMAT = 1;

    static final String MAGIC = "MAINSTAY-BACKUP ";
    static final int HEADER_BYTES = 1 + Integer.BYTES;

    /// The max payload size. The largest payload is a journal record, which cannot exceed the max
    /// segment size.
    static final int MAX_BYTES = 1 << 30;

    /// The frame type. The numbers are stored in files and are never reused.
    public enum Type {
        /// The first frame: the [BackupHeader], as `name=value` lines in UTF-8.
        HEAD(1),
        /// A chunk of a file: name length (2), name, position (8), bytes.
        FILE(2),
        /// A journal record: type number (1), raft group (4), first and last offset (8, 8), term
        /// (4), bytes.
        RECORD(3),
        /// The last frame, with an empty payload.
        END(4),
        /// The last frame of an aborted, unusable backup. The payload is the error message in
        /// UTF-8.
        FAILED(5);

        private final int number;

        Type(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }

        static @Nullable Type of(int number) {
            for (Type type : values()) {
                if (type.number == number) {
                    return type;
                }
            }
            return null;
        }
    }

    static byte[] firstLine() {
        return (MAGIC + FORMAT + "\n").getBytes(StandardCharsets.US_ASCII);
    }
}
