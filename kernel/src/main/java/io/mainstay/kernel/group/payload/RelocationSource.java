package io.mainstay.kernel.group.payload;

/// The applied state of one raft group, as the [PayloadRelocator] examines it to compact the
/// journal. Apply thread only.
public interface RelocationSource {

    /// Returns the oldest journal position that this group's payloads need, or `fallback` if there
    /// is none or the group is fenced.
    long oldestPayloadPosition(long fallback);

    /// See [io.mainstay.kernel.group.StateMachine#livePayloadBytes()].
    long livePayloadBytes();

    /// Finds the live payloads in the oldest records. Releases the records if there are none.
    ///
    /// @param max max total bytes of the records; the first record is always included
    RelocationStep planRelocation(long max);
}
