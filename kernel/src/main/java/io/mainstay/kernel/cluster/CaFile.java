package io.mainstay.kernel.cluster;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;

/// The last known cluster CA, cached in the data directory. A node whose certificate expired while
/// it was down cannot read the CA from the metadata raft group `meta` until it has a new
/// certificate.
final class CaFile {

    private static final String FILE = "authority";
    private static final int MAX_BYTES = 16 << 10;

    private CaFile() {}

    /// Returns null if the file is missing or corrupt. It is rewritten once the node is in contact
    /// with its peers.
    static @Nullable ClusterCa read(Disk disk) throws IOException {
        if (!disk.exists(FILE)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (Disk.File file = disk.open(FILE, false)) {
            file.read(bytes, 0);
        }
        byte[] encoded = new byte[bytes.flip().remaining()];
        bytes.get(encoded);
        try {
            return ClusterCa.decode(encoded);
        } catch (GeneralSecurityException | RuntimeException corrupt) {
            return null;
        }
    }

    /// @param encoded the output of [ClusterCa#encode]
    static void write(Disk disk, byte[] encoded) throws IOException {
        String tempFile = FILE + ".tmp";
        try (Disk.File file = disk.open(tempFile, true)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(encoded), 0);
            file.sync();
        }
        disk.rename(tempFile, FILE);
        disk.syncDirectory("");
    }

    static void delete(Disk disk) throws IOException {
        if (disk.exists(FILE)) {
            disk.delete(FILE);
        }
    }
}
