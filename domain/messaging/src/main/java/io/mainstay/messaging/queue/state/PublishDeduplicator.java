package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SequencedCollection;

/// Deduplicates idempotent publishes, with one [SequenceWindow] per queue and publisher. Replicated
/// state, so the windows are always consistent with the queues' contents.
///
/// After the eviction of a window, a retried message is stored again. Windows are of three kinds,
/// which never evict each other.
///
/// - A *plain* window is evicted after [#IDLE_TIMEOUT_MS] of log time without a publish, or as the
///   least recently used of too many.
/// - That of an *application*, which [tracks gaps][PublishId#tracksGaps], also stays for at least
///   [#MIN_RETENTION_MS]. New publishers are rejected if that leaves no [room][#hasRoom].
/// - A *pinned* window stays with its queue.
final class PublishDeduplicator {

    static final int MAX_PUBLISHERS_PER_QUEUE = 1_024;

    /// The limit for all queues together. Each window takes up to 800 bytes of heap.
    static final int MAX_PUBLISHERS = 16_384;

    static final long IDLE_TIMEOUT_MS = 7L * 24 * 60 * 60 * 1_000;

    /// The limit for all windows together. Each gap takes up to 48 bytes of heap.
    static final int MAX_GAPS = 32_768;

    static final long MIN_RETENTION_MS = 10 * 60 * 1_000;

    /// The room beyond [#MAX_PUBLISHERS] for queues below their own limit, so that one queue cannot
    /// lock the others out.
    static final int RESERVED_PUBLISHERS = 4_096;

    /// MQTT's outbox is the only pinned publisher. It has a new name if its state was lost.
    private static final int MAX_PINNED_PER_QUEUE = 2;

    private static final int TRACKS_GAPS = 1;
    private static final int PINNED = 2;

    private final SequenceWindowTable plain = new SequenceWindowTable();
    private final SequenceWindowTable applications = new SequenceWindowTable();
    private final SequenceWindowTable pinned = new SequenceWindowTable();
    private final List<SequenceWindowTable> tables = List.of(plain, applications, pinned);
    private final int extraPerQueue;
    private int gapCount;

    /// @param extraPerQueue the plain windows that each queue adds to [#MAX_PUBLISHERS]
    PublishDeduplicator(int extraPerQueue) {
        this.extraPerQueue = extraPerQueue;
    }

    /// Returns whether the queue has already stored the message.
    boolean has(long queue, PublishId id) {
        // A resend may follow the finalization, before which names were not scoped to their user.
        return isInWindow(queue, id) || (id.isScoped() && isInWindow(queue, id.unscoped()));
    }

    private boolean isInWindow(long queue, PublishId id) {
        SequenceWindow window = window(queue, id.publisher());
        return window != null
                && window.has(id.number())
                && !(id.tracksGaps() && window.isForgotten(id.number()));
    }

    /// Returns whether the message is too old to know if it is a duplicate.
    boolean isForgotten(long queue, PublishId id) {
        return id.tracksGaps()
                && window(queue, id.publisher()) instanceof SequenceWindow window
                && window.isForgotten(id.number());
    }

    /// Whether the id is an application's that the queue has no window for.
    boolean needsRoom(long queue, PublishId id) {
        return id.tracksGaps() && window(queue, id.publisher()) == null;
    }

    /// Whether one more window of an application fits in `queue`.
    ///
    /// @param reserved the windows of all queues that are admitted but not yet added
    /// @param ownReserved those among them that belong to `queue`
    boolean hasRoom(long queue, int reserved, int ownReserved, long timeMs) {
        // The queue's first window is exempt, so that a fan-out of any width fits.
        int own = applications.of(queue).size() + ownReserved;
        int max = MAX_PUBLISHERS + (own < MAX_PUBLISHERS_PER_QUEUE ? RESERVED_PUBLISHERS : 0);
        int excess = applications.all().size() - applications.queueCount() + reserved + 1 - max;
        return excess <= 0
                || own == 0
                || applications.all().stream()
                                .limit(excess)
                                .takeWhile(window -> timeMs - window.usedMs >= MIN_RETENTION_MS)
                                .count()
                        == excess;
    }

    /// Records that the queue has stored the message.
    void add(long queue, PublishId id, boolean pins, long timeMs) {
        SequenceWindow window = window(queue, id.publisher());
        SequenceWindowTable before = window == null ? null : tableOf(window);
        if (window == null) {
            window = new SequenceWindow(queue, id.publisher());
        }
        window.usedMs = timeMs;
        window.isPinned |= pins;
        if (id.tracksGaps()) {
            window.trackGaps();
        }
        SequenceWindowTable table = tableOf(window);
        if (table != before) {
            if (before != null) {
                before.remove(window);
            }
            evict(table, queue, timeMs);
        }
        table.addLast(window);
        gapCount -= window.gapCount();
        window.add(id.number());
        gapCount += window.gapCount();
        if (gapCount > MAX_GAPS) {
            trimGaps();
        }
    }

    /// Frees a quarter of the gaps, from the windows that have the most.
    private void trimGaps() {
        for (int max = MAX_GAPS / 2; gapCount > MAX_GAPS / 4 * 3; max /= 2) {
            gapCount = 0;
            for (SequenceWindow window : all()) {
                if (window.gaps != null) {
                    window.gaps.trimTo(max);
                }
                gapCount += window.gapCount();
            }
        }
    }

    private @Nullable SequenceWindow window(long queue, String publisher) {
        for (SequenceWindowTable table : tables) {
            if (table.find(queue, publisher) instanceof SequenceWindow window) {
                return window;
            }
        }
        return null;
    }

    private SequenceWindowTable tableOf(SequenceWindow window) {
        if (window.isPinned) {
            return pinned;
        }
        return window.gaps == null ? plain : applications;
    }

    private List<SequenceWindow> all() {
        return tables.stream().flatMap(table -> table.all().stream()).toList();
    }

    /// Makes room for one more window of the queue.
    private void evict(SequenceWindowTable table, long queue, long timeMs) {
        if (table == pinned) {
            trim(table.of(queue), MAX_PINNED_PER_QUEUE, Long.MAX_VALUE);
            return;
        }
        long usedUpToMs = table == applications ? timeMs - MIN_RETENTION_MS : Long.MAX_VALUE;
        trim(table.all(), MAX_PUBLISHERS + extraPerQueue * table.queueCount(), usedUpToMs);
        trim(table.all(), 1, timeMs - IDLE_TIMEOUT_MS);
        trim(table.of(queue), MAX_PUBLISHERS_PER_QUEUE, usedUpToMs);
        if (table == applications) {
            // A backstop. Single publishes, the leader's transactions and those that its
            // predecessor has prepared can each have been admitted to the same room.
            int max = 3 * (MAX_PUBLISHERS + RESERVED_PUBLISHERS);
            trim(table.all(), max + table.queueCount(), Long.MAX_VALUE);
        }
    }

    /// Evicts the oldest windows until fewer than `limit` remain, but none that was used later.
    private void trim(SequencedCollection<SequenceWindow> windows, int limit, long usedUpToMs) {
        while (windows.size() >= limit && windows.getFirst().usedMs <= usedUpToMs) {
            SequenceWindow oldest = windows.getFirst();
            tableOf(oldest).remove(oldest);
            gapCount -= oldest.gapCount();
        }
    }

    /// Removes the windows of a deleted queue.
    void removeQueue(long queue) {
        tables.forEach(table -> trim(table.of(queue), 1, Long.MAX_VALUE));
    }

    void clear() {
        gapCount = 0;
        tables.forEach(SequenceWindowTable::clear);
    }

    /// ```
    /// count | for each window, by kind and least recently used first: queue, name length, name (padded to longs), usedMs, highest, bits
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(all().size());
        for (SequenceWindow window : all()) {
            out.put(window.queue);
            out.putBytes(window.publisher.getBytes(StandardCharsets.UTF_8));
            window.write(out);
        }
    }

    /// ```
    /// for each window, in the same order: TRACKS_GAPS | PINNED, and its SequenceGaps if any
    /// ```
    void writeGaps(QueueSnapshot.Writer out) {
        for (SequenceWindow window : all()) {
            out.put((window.gaps == null ? 0 : TRACKS_GAPS) | (window.isPinned ? PINNED : 0));
            if (window.gaps != null) {
                window.gaps.write(out);
            }
        }
    }

    void readGaps(StoredInput in) {
        for (SequenceWindow window : all()) {
            long flags = in.getLong();
            plain.remove(window);
            window.isPinned = (flags & PINNED) != 0;
            window.gaps = (flags & TRACKS_GAPS) == 0 ? null : SequenceGaps.read(in);
            tableOf(window).addLast(window);
            gapCount += window.gapCount();
        }
    }

    void read(StoredInput in) {
        for (long left = in.getLong(); left > 0; left--) {
            long queue = in.getLong();
            byte[] name = QueueSnapshot.readBytes(in);
            SequenceWindow window =
                    new SequenceWindow(queue, new String(name, StandardCharsets.UTF_8));
            window.read(in);
            plain.addLast(window);
        }
    }
}
