package io.mainstay.kv.api;

import java.util.List;

/// A cursor over the events of a range. It buffers nothing: a slow reader falls behind in the
/// store's history. One thread at a time may poll it; any may close it.
public interface KvWatch extends AutoCloseable {

    /// @param events whole revisions, in order
    /// @param revision all events up to this revision have now been returned
    /// @param hasMore whether the caller must poll again without a notification
    /// @param compactedTo if not 0, events were lost, and the history starts at this revision
    record Batch(List<KvEvent> events, long revision, boolean hasMore, long compactedTo) {}

    /// Returns the next events, and stops after the revision that exceeds `maxBytes`.
    default Batch poll(long maxBytes) {
        return poll(maxBytes, Long.MAX_VALUE);
    }

    /// Like [#poll(long)], but leaves the events after `maxRevision` for later.
    Batch poll(long maxBytes, long maxRevision);

    /// Makes the next poll repeat the events from this revision on. No notification comes before it.
    void rewind(long revision);

    @Override
    void close();
}
