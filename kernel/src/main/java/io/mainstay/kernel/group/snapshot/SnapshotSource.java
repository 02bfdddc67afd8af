package io.mainstay.kernel.group.snapshot;

import io.mainstay.kernel.group.log.CommittedBatches;
import io.mainstay.kernel.group.payload.PayloadTransferRange;
import io.mainstay.kernel.group.sealing.SegmentTransfer;
import io.mainstay.platform.Disk;

import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/// The applied state of one raft group, as the [SnapshotServer] serves it to other replicas. Apply
/// thread only, unless noted.
public interface SnapshotSource {

    /// Returns the total entry bytes of a locally durable snapshot, or -1 if it does not exist. Any
    /// thread.
    long entryBytesOf(OffsetAndEpoch snapshot) throws IOException;

    /// Selects the payloads in an address range that the applied state needs. Examines at most
    /// `span` bytes, which bounds the work and the memory. The range before the oldest live payload
    /// is skipped in one step.
    ///
    /// @return null if applied entries are not synced yet: a power failure could undo the command
    ///     that released a payload
    @Nullable PayloadTransferRange selectForTransfer(long from, long to, long span);

    /// Like [#selectForTransfer], for a replica that stores the payloads in sealed segments.
    SegmentTransfer.@Nullable Selection selectForSegments(long from, long to, long span);

    /// See [SnapshotStore#readStateChunk]. Any thread.
    ByteBuffer readState(OffsetAndEpoch snapshot, long position) throws IOException;

    /// Selects applied batches, starting with the one that contains an offset.
    ///
    /// @return null if this replica does not lead, or its log starts later
    @Nullable CommittedBatches selectBatches(long from);

    /// See [SnapshotScheduler#pinFiles(OffsetAndEpoch)].
    @Nullable Map<String, Long> pinFiles(OffsetAndEpoch snapshot) throws IOException;

    /// Renews the pin, because another node is still copying the files. Any thread.
    void pinFiles();

    /// Opens one of the snapshot's files by name. Any thread.
    Disk.File openFile(String name) throws IOException;
}
