package io.mainstay.kernel.group.snapshot;

import org.apache.kafka.server.common.OffsetAndEpoch;

/// Passes a durable snapshot state to the driver, which registers it with the engine.
public interface SnapshotListener {
    void onSnapshotWritten(OffsetAndEpoch id, long timeMs);
}
