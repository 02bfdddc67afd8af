package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameReader;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.directory.NodeIdentity;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/// The sizes of the raft groups in a backup, from one pass over it.
///
/// @param bytesByGroup by the id after the restore; includes [BackupFileCopier#NO_GROUP]
/// @param checksum the CRC-32 of the whole backup
record BackupInventory(
        BackupHeader header,
        NodeIdentity identity,
        Map<Integer, Long> bytesByGroup,
        long checksum) {

    /// @throws IOException with a user-facing message
    static BackupInventory scan(InputStream backup, String name) throws IOException {
        CRC32 crc = new CRC32();
        BackupFrameReader frames = new BackupFrameReader(new CheckedInputStream(backup, crc), name);
        BackupHeader header = BackupRestorer.readHeader(frames, name);
        SingleGroupConversion conversion = new SingleGroupConversion(header.converted());
        Map<Integer, Long> sizes = new TreeMap<>();
        NodeIdentity identity = null;
        for (BackupFrame frame = frames.next();
                frame.type() != BackupFrame.Type.END;
                frame = frames.next()) {
            long bytes = frame.payload().remaining();
            int group = BackupFileCopier.NO_GROUP;
            if (frame.type() == BackupFrame.Type.RECORD) {
                group = BackupRecordHeader.decode(frame.payload()).group();
            } else if (frame.type() == BackupFrame.Type.FILE) {
                BackupFileChunk chunk = BackupFileChunk.decode(frame.payload());
                group = BackupFileCopier.groupOf(chunk.name());
                if (chunk.name().equals(NodeIdentity.FILE)) {
                    identity = NodeIdentity.decode(chunk.bytes(), name);
                }
            }
            sizes.merge(conversion.rename(group), bytes, Long::sum);
        }
        if (identity == null || identity.format() < NodeIdentity.FORMAT) {
            throw new IOException(name + " is older than release 0.2.0: restore it without --part");
        }
        return new BackupInventory(header, identity, sizes, crc.getValue());
    }

    /// Returns the sizes of the placed groups, without the leftovers of replicas that had moved away.
    Map<Integer, Long> placedGroups() {
        Map<Integer, Long> placed = new TreeMap<>(bytesByGroup);
        placed.keySet().retainAll(identity.hostedDataReplicas().keySet());
        return placed;
    }
}
