package io.mainstay.kernel.group.snapshot;

import org.apache.kafka.server.common.OffsetAndEpoch;

/// Notifies the driver thread that a snapshot's state is durable. The driver then registers the
/// snapshot with the raft engine.
public interface SnapshotListener {
    void onSnapshotWritten(OffsetAndEpoch id, long timeMs);
}
