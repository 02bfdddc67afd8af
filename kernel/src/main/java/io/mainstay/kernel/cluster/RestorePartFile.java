package io.mainstay.kernel.cluster;

import io.mainstay.platform.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Marks a data directory as holding a [RestorePart] that has not joined its cluster yet.
public final class RestorePartFile {
    private static final String FILE = "restore-part";
    private static final int MAX_BYTES = 4 << 10;

    private RestorePartFile() {}

    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(FILE);
    }

    public static RestorePart read(Disk disk) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (Disk.File file = disk.open(FILE, false)) {
            file.read(bytes, 0);
        }
        RestorePart part =
                RestorePart.parse(StandardCharsets.UTF_8.decode(bytes.flip()).toString());
        if (part == null) {
            throw new IOException(disk.describe(FILE) + " is corrupt: restore this part again");
        }
        return part;
    }

    /// Durable on return.
    public static void write(Disk disk, RestorePart part) throws IOException {
        try (Disk.File file = disk.open(FILE, true)) {
            file.write(StandardCharsets.UTF_8.encode(part.format()), 0);
            file.sync();
        }
        disk.syncDirectory("");
    }

    /// Durable on return.
    public static void delete(Disk disk) throws IOException {
        disk.delete(FILE);
        disk.syncDirectory("");
    }
}
