package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.payload.PayloadOwner;

import java.util.List;

/// The applied state of a replica, which decides what its sealed segments hold. A rebuild of the
/// raft group replaces it.
public interface SealingSource {
    /// Any thread.
    PayloadOwner owner();

    /// Any thread.
    JournalPayloadStore payloads();

    /// Whether the state machines hold the result of the applied entries. Apply thread only, like
    /// the following methods, which require it.
    boolean hasValidState();

    long appliedOffset();

    /// See [io.mainstay.kernel.group.StateMachine#payloadsNeededFrom].
    long payloadsNeededFrom();

    /// Returns the payloads that this replica must store, see [LivePayload#collect].
    ///
    /// @param to at most the address of a snapshot's end
    List<LivePayload> localPayloads(long from, long to);
}
