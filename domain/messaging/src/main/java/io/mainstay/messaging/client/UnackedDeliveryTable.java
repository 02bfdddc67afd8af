package io.mainstay.messaging.client;

import io.mainstay.messaging.api.QueueView;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;

/// Stores a channel's unacked deliveries by delivery tag. Confined to the event loop.
///
/// Entries are sorted by tag. Settled entries are compacted away when the arrays are full, so one
/// long-lived entry does not pin the space of later, settled ones. Each entry records the source of
/// its delivery: a consumer, or the [io.mainstay.messaging.api.QueueView] of a
/// `basic.get`.
public final class UnackedDeliveryTable {

    /// Receives removed entries in tag order.
    public interface RemovalListener {
        void onRemoved(long tag, Object source, long sequence);
    }

    private static final int INITIAL_CAPACITY = 64;

    /// An empty table with a larger capacity is shrunk.
    private static final int MAX_EMPTY_CAPACITY = 4096;

    private long[] tags = new long[2];

    /// A `null` element marks a settled entry.
    private @Nullable Object[] sources = new Object[2];

    private long[] sequences = new long[2];

    /// The index of the first unsettled entry, or `end` if there is none.
    private int first;

    private int end;
    private long nextTag = 1;
    private int count;

    /// Returns a tag for a delivery that needs no settlement.
    public long skipTag() {
        return nextTag++;
    }

    /// Stores a delivery and returns its tag.
    public long add(Object source, long sequence) {
        if (end == tags.length) {
            compact();
        }
        set(end++, nextTag, source, sequence);
        return nextTag++;
    }

    private void set(int at, long tag, Object source, long sequence) {
        tags[at] = tag;
        sources[at] = source;
        sequences[at] = sequence;
        count++;
    }

    public int count() {
        return count;
    }

    /// Removes one delivery, or all up to and including it. Tag 0 with `multiple` removes all.
    ///
    /// @return false if no unacked delivery has that tag; nothing is removed then
    public boolean remove(long tag, boolean multiple, RemovalListener listener) {
        if (multiple && tag == 0) {
            removeBefore(end, listener);
            return true;
        }
        int at = find(tag);
        if (at < 0 || sources[at] == null) {
            return false;
        }
        if (multiple) {
            removeBefore(at + 1, listener);
        } else {
            removeAt(at, listener);
            advance();
        }
        return true;
    }

    /// Tags are usually contiguous, so the index can be computed before falling back to a binary
    /// search.
    private int find(long tag) {
        if (first == end || tag < tags[first] || tag > tags[end - 1]) {
            return -1;
        }
        long expected = first + tag - tags[first];
        return expected < end && tags[(int) expected] == tag
                ? (int) expected
                : Arrays.binarySearch(tags, first, end, tag);
    }

    private void removeBefore(int limit, RemovalListener listener) {
        for (int at = first; at < limit; at++) {
            removeAt(at, listener);
        }
        advance();
    }

    private void removeAt(int at, RemovalListener listener) {
        Object source = sources[at];
        if (source != null) {
            sources[at] = null;
            count--;
            listener.onRemoved(tags[at], source, sequences[at]);
        }
    }

    private void advance() {
        while (first < end && sources[first] == null) {
            first++;
        }
        if (first == end) {
            first = 0;
            end = 0;
            if (tags.length > MAX_EMPTY_CAPACITY) {
                tags = new long[INITIAL_CAPACITY];
                sources = new Object[INITIAL_CAPACITY];
                sequences = new long[INITIAL_CAPACITY];
            }
        }
    }

    /// Reinserts a removed entry after a transaction rollback. Fastest if the most recent entry is
    /// restored first.
    public void restore(long tag, Object source, long sequence) {
        int at = Arrays.binarySearch(tags, first, end, tag);
        if (at >= 0) {
            set(at, tag, source, sequence);
            return;
        }
        if (first == 0) {
            at -= growFront();
        }
        int before = -at - 2;
        System.arraycopy(tags, first, tags, first - 1, before + 1 - first);
        System.arraycopy(sources, first, sources, first - 1, before + 1 - first);
        System.arraycopy(sequences, first, sequences, first - 1, before + 1 - first);
        first--;
        set(before, tag, source, sequence);
    }

    /// Shifts all entries toward the end and returns the distance. Settled entries are kept, so
    /// that indexes stay contiguous.
    private int growFront() {
        int shift = Math.max(INITIAL_CAPACITY, end);
        long[] movedTags = new long[end + shift];
        @Nullable Object[] movedSources = new Object[end + shift];
        long[] movedSequences = new long[end + shift];
        System.arraycopy(tags, 0, movedTags, shift, end);
        System.arraycopy(sources, 0, movedSources, shift, end);
        System.arraycopy(sequences, 0, movedSequences, shift, end);
        tags = movedTags;
        sources = movedSources;
        sequences = movedSequences;
        first += shift;
        end += shift;
        return shift;
    }

    /// Drops settled entries and grows if needed, so that at least half of the capacity is free.
    private void compact() {
        int length = count > tags.length / 2 ? 2 * tags.length : tags.length;
        @Nullable Object[] from = sources;
        long[] fromTags = tags;
        long[] fromSequences = sequences;
        if (length != from.length) {
            tags = new long[length];
            sources = new Object[length];
            sequences = new long[length];
        }
        int at = 0;
        for (int i = first; i < end; i++) {
            Object source = from[i];
            if (source != null) {
                tags[at] = fromTags[i];
                sequences[at] = fromSequences[i];
                sources[at++] = source;
            }
        }
        if (length == from.length) {
            Arrays.fill(sources, at, end, null);
        }
        first = 0;
        end = at;
    }

    /// Whether this message of a queue is here from a `basic.get`.
    public boolean hasFetched(long queue, long sequence) {
        for (int at = first; at < end; at++) {
            if (sequences[at] == sequence
                    && sources[at] instanceof QueueView source
                    && source.id() == queue) {
                return true;
            }
        }
        return false;
    }

    Set<Long> unackedSequences() {
        Set<Long> all = new HashSet<>();
        for (int at = first; at < end; at++) {
            if (sources[at] != null) {
                all.add(sequences[at]);
            }
        }
        return all;
    }

    OptionalLong sequenceOf(long tag) {
        int at = find(tag);
        return at < 0 || sources[at] == null
                ? OptionalLong.empty()
                : OptionalLong.of(sequences[at]);
    }
}
