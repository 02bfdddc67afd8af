package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrameSink;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;

/// The replicas that one node contributes to a backup. They take no snapshot and stay on that node
/// until this is closed, so they can be written as of any later offset.
interface BackupSource extends Closeable {
    /// @param segmentBytes the size of the node's journal segments
    /// @param bytes the approximate disk space that a restore needs for the replicas
    record Size(int segmentBytes, long bytes) {}

    Size size();

    /// @param ends the end offset of each group's log; a group without one is written completely
    void writeTo(BackupFrameSink frames, Map<Integer, Long> ends) throws IOException;
}
