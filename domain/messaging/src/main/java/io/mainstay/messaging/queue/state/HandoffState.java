package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;

/// The replicated state of a raft group's handoffs, as their source and as their target. Written by
/// [QueueMachine]; the dispatcher reads it on the same thread.
///
/// A source keeps a handoff's id from its [BeginHandoff] until the message is settled. A target
/// remembers the ids that it has stored, apart from those of clients, which they never evict.
public final class HandoffState {

    /// A publisher's unsettled handoffs must be fewer than this many sequences below its newest. A
    /// target counts older ones as stored.
    public static final int WINDOW = SequenceWindow.SIZE;

    /// Has a window for each queue beyond its limit, so that a wide fan-out does not evict itself.
    final PublishDeduplicator received = new PublishDeduplicator(1);

    /// By source and key. No inner map is empty.
    private final TreeMap<Long, TreeMap<Long, BeginHandoff>> pending = new TreeMap<>();

    HandoffState() {}

    /// Returns the id of the message's handoff; `null` if none has begun or the message is settled.
    public @Nullable HandoffId idOf(long source, long key) {
        return find(source, key) instanceof BeginHandoff handoff && handoff.hasId()
                ? handoff.id()
                : null;
    }

    public @Nullable BeginHandoff find(long source, long key) {
        TreeMap<Long, BeginHandoff> byKey = pending.get(source);
        return byKey == null ? null : byKey.get(key);
    }

    /// Returns the unsettled handoffs of a source, ordered by key.
    public List<BeginHandoff> pendingOf(long source) {
        TreeMap<Long, BeginHandoff> byKey = pending.get(source);
        return byKey == null ? List.of() : List.copyOf(byKey.values());
    }

    /// The first id of a message stays, because a target may have stored it.
    void begin(BeginHandoff handoff) {
        pending.computeIfAbsent(handoff.source(), _ -> new TreeMap<>())
                .merge(handoff.key(), handoff, (first, next) -> first.hasId() ? first : next);
    }

    void onSettled(long source, long firstKey, long lastKey) {
        TreeMap<Long, BeginHandoff> byKey = pending.isEmpty() ? null : pending.get(source);
        if (byKey != null && firstKey <= lastKey) {
            byKey.subMap(firstKey, true, lastKey, true).clear();
            if (byKey.isEmpty()) {
                pending.remove(source);
            }
        }
    }

    void removeQueue(long queue) {
        pending.remove(queue);
        received.removeQueue(queue);
    }

    void clear() {
        pending.clear();
        received.clear();
    }

    /// ```
    /// the received ids, as in PublishDeduplicator | count | for each: source, key, detail, publisher, sequence
    /// ```
    void write(QueueSnapshot.Writer out) {
        received.write(out);
        out.put(pending.values().stream().mapToLong(TreeMap::size).sum());
        for (TreeMap<Long, BeginHandoff> byKey : pending.values()) {
            for (BeginHandoff handoff : byKey.values()) {
                out.put(handoff.source());
                out.put(handoff.key());
                out.put(handoff.detail());
                out.put(handoff.id().publisher());
                out.put(handoff.id().sequence());
            }
        }
    }

    void read(StoredInput in) {
        received.read(in);
        for (long left = in.getLong(); left > 0; left--) {
            begin(
                    new BeginHandoff(
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            new HandoffId(in.getLong(), in.getLong())));
        }
    }
}
