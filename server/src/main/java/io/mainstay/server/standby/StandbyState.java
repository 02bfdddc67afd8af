package io.mainstay.server.standby;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.platform.Disk;
import io.mainstay.server.config.DataDirectoryValidator;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The progress of a standby, in a file that is replaced atomically: its fields, then their CRC32C.
///
/// @param cluster the cluster whose archive it follows
/// @param id distinguishes it from other standbys
/// @param point the restore point that its logs durably reach; null while it restores a base
/// @param isPromoted whether it has taken over at that point, and follows no longer
/// @param isConfirmed whether the old cluster confirmed that it acknowledged nothing after that point
@Encoded
public record StandbyState(
        String cluster,
        long id,
        ArchiveShare share,
        @Nullable ArchivePoint point,
        boolean isPromoted,
        boolean isConfirmed) {
    public static final FieldCodec<StandbyState> CODEC = FieldCodec.of(StandbyState.class);

    static final String FILE = DataDirectoryValidator.STANDBY_STATE;

    /// The file's name from the end of the conversion to the end of the trial start.
    static final String CONVERTED_FILE = DataDirectoryValidator.STANDBY + "/converted";

    StandbyState at(@Nullable ArchivePoint reached) {
        return new StandbyState(cluster, id, share, reached, false, false);
    }

    StandbyState promoted(boolean confirmed) {
        return new StandbyState(cluster, id, share, point, true, confirmed);
    }

    /// Returns null if the directory is no standby.
    public static @Nullable StandbyState read(Disk disk) throws IOException {
        String name = disk.exists(FILE) ? FILE : CONVERTED_FILE;
        if (!disk.exists(name)) {
            return null;
        }
        try (Disk.File file = disk.open(name, false)) {
            ByteBuffer content = ByteBuffer.allocate((int) file.size());
            file.read(content, 0);
            int end = content.position() - Integer.BYTES;
            if (end < 0 || content.getInt(end) != crc(content.slice(0, end))) {
                throw new IOException(
                        disk.describe(name) + " is corrupt: create the standby again");
            }
            return CODEC.decode(content.slice(0, end));
        }
    }

    /// Durable on return.
    void write(Disk disk) throws IOException {
        ByteBuffer fields = CODEC.encode(this);
        ByteBuffer content = ByteBuffer.allocate(fields.remaining() + Integer.BYTES);
        content.put(fields.duplicate()).putInt(crc(fields));
        String temporary = FILE + ".tmp";
        try (Disk.File file = disk.open(temporary, true)) {
            file.truncate(0);
            file.write(content.flip(), 0);
            file.sync();
        }
        disk.rename(temporary, FILE);
        disk.syncDirectory(DataDirectoryValidator.STANDBY);
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
