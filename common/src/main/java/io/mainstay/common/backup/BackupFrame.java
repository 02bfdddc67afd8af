package io.mainstay.common.backup;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// One part of a backup.
///
/// ```
/// MAINSTAY-BACKUP 1\n
/// type (1) | length (4) | payload | crc32c (4)     again and again, big-endian; the last one is END
/// ```
/// The checksum is that of the whole backup up to there, so a frame that is missing, changed or in another place shows at once, and an end that is missing shows, too.
///
/// @param payload valid until the next frame is read
public record BackupFrame(Type type, ByteBuffer payload) {

    /// The version of the format that is written; a reader takes this one and refuses later ones.
    public static final int FORMAT = 1;

    static final String MAGIC = "MAINSTAY-BACKUP ";
    static final int HEADER_BYTES = 1 + Integer.BYTES;

    /// A record of the journal is the largest thing in one, and a segment is at most so long.
    static final int MAX_BYTES = 1 << 30;

    /// Numbers are in files and are never used again.
    public enum Type {
        /// First: who made it, when and of what, as lines `name=value` in UTF-8.
        HEAD(1),
        /// A piece of a file: length of its name (2), name, position (8), bytes.
        FILE(2),
        /// A record of the journal: number of its type (1), raft group (4), first and last offset (8, 8), term (4), bytes.
        RECORD(3),
        /// Last and empty.
        END(4),
        /// Last of something that is no backup: whoever made it could not go on, and says why in UTF-8.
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
