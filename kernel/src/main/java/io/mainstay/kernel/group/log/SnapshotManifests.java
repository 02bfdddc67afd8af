package io.mainstay.kernel.group.log;

import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;

import java.util.Optional;

/// The manifests of a group's snapshots, which are all that the raft engine sees of a snapshot. A
/// *manifest* holds the voter set; the state machines' state is in a separate file.
public interface SnapshotManifests {

    boolean has(OffsetAndEpoch id);

    Optional<OffsetAndEpoch> latest();

    /// Returns the first snapshot that does not end before `offset`.
    Optional<OffsetAndEpoch> earliestFrom(long offset);

    /// Returns the manifest writer for a locally taken snapshot, whose state is already written.
    RawSnapshotWriter writer(OffsetAndEpoch id);

    /// Returns the writer for a snapshot that the leader sends.
    RawSnapshotWriter receiver(OffsetAndEpoch id);

    Optional<RawSnapshotReader> reader(OffsetAndEpoch id);
}
