package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameReader;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/// Writes some raft groups of a base backup into a data directory, so that the archived log can
/// continue them. Unlike a restore, it leaves them in their cluster.
public final class BaseUnpacker {
    private BaseUnpacker() {}

    /// Durable on return.
    ///
    /// @param platform of an empty, locked directory
    /// @param cluster the cluster of which it must be a backup
    /// @param hasNodeFiles whether to write the files that belong to no group
    /// @throws IOException with a user-facing message
    public static void unpack(
            Platform platform,
            InputStream backup,
            String name,
            String cluster,
            IntPredicate groups,
            boolean hasNodeFiles)
            throws IOException {
        BackupFrameReader frames = new BackupFrameReader(backup, name);
        BackupHeader header = BackupRestorer.readHeader(frames, name);
        if (!header.cluster().equals(cluster)) {
            throw new IOException(
                    "%s is foreign: it is a backup of cluster %s, not of %s"
                            .formatted(name, header.cluster(), cluster));
        }
        IntPredicate includes =
                group -> group == BackupFileCopier.NO_GROUP ? hasNodeFiles : groups.test(group);
        BackupRestorer.unpack(
                platform,
                header,
                sink ->
                        frames.transferTo(
                                (type, parts) -> {
                                    if (isWanted(type, parts[0].duplicate(), includes)) {
                                        sink.write(type, parts);
                                    }
                                }));
    }

    private static boolean isWanted(BackupFrame.Type type, ByteBuffer frame, IntPredicate includes)
            throws IOException {
        return switch (type) {
            case RECORD -> {
                BackupRecordHeader record = BackupRecordHeader.decode(frame);
                yield record.type() != RecordType.ELECTION_STATE && includes.test(record.group());
            }
            case FILE -> {
                String file = BackupFileChunk.decode(frame).name();
                yield file.equals(NodeIdentity.FILE)
                        || includes.test(BackupFileCopier.groupOf(file));
            }
            case HEAD, END, FAILED -> true;
        };
    }
}
