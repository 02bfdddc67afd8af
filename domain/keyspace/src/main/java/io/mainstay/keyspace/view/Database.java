package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.keyspace.view.collection.HashTrie;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Objects;

/// The keys of one numbered database, including expired keys that are not yet removed.
public final class Database {

    static final int DEADLINE_BYTES = 40;

    public static final Database EMPTY =
            new Database(HashTrie.empty(), CountedTree.empty(), 0, 0, 0);

    /// Does not refer to the entry, so that a write that keeps the TTL leaves the index alone.
    private record Deadline(long ms, byte[] key, int hash) implements Weighted {
        int orderTo(KeyEntry entry) {
            return ms != entry.deadlineMs()
                    ? Long.compare(ms, entry.deadlineMs())
                    : Arrays.compareUnsigned(key, entry.key());
        }

        @Override
        public long usedBytes() {
            return DEADLINE_BYTES;
        }
    }

    private final HashTrie<KeyEntry> entries;
    private final CountedTree<Deadline> deadlines;
    private final long usedBytes;
    private final long paddingBytes;
    private final long replacedVersion;

    private Database(
            HashTrie<KeyEntry> entries,
            CountedTree<Deadline> deadlines,
            long usedBytes,
            long paddingBytes,
            long replacedVersion) {
        this.entries = entries;
        this.deadlines = deadlines;
        this.usedBytes = usedBytes;
        this.paddingBytes = paddingBytes;
        this.replacedVersion = replacedVersion;
    }

    public HashTrie<KeyEntry> entries() {
        return entries;
    }

    public int size() {
        return entries.size();
    }

    public int expiringCount() {
        return deadlines.size();
    }

    public long usedBytes() {
        return usedBytes;
    }

    /// Returns the heap beyond [#usedBytes]. Replicas may differ in it.
    long paddingBytes() {
        return paddingBytes + (long) size() * KeyEntry.USAGE_BYTES;
    }

    /// Returns the keyspace's version at the last flush or swap.
    public long replacedVersion() {
        return replacedVersion;
    }

    /// Returns the earliest deadline, or `Long.MAX_VALUE`.
    public long nextDeadlineMs() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().ms;
    }

    public KeyEntry entryAt(int index) {
        return entries.at(index);
    }

    /// Returns a key with a deadline, in the order of deadlines.
    public KeyEntry expiringAt(int index) {
        Deadline deadline = deadlines.get(index);
        return Objects.requireNonNull(entries.get(deadline.key, deadline.hash));
    }

    /// Stores an entry in place of `old`, the current entry of its key.
    public Database with(@Nullable KeyEntry old, KeyEntry entry) {
        CountedTree<Deadline> index = deadlines;
        if (old == null || old.deadlineMs() != entry.deadlineMs()) {
            index = old == null ? index : deadlinesWithout(old);
            if (entry.hasDeadline()) {
                index =
                        index.put(
                                other -> other.orderTo(entry),
                                new Deadline(entry.deadlineMs(), entry.key(), entry.hash()));
            }
        }
        return new Database(
                entries.with(entry),
                index,
                usedBytes + entry.usedBytes() - (old == null ? 0 : old.usedBytes()),
                paddingBytes + (old == null ? HeapSize.paddingOf(entry.keyLength()) : 0),
                replacedVersion);
    }

    /// Removes an entry of this database.
    public Database without(KeyEntry entry) {
        return new Database(
                entries.without(entry),
                deadlinesWithout(entry),
                usedBytes - entry.usedBytes(),
                paddingBytes - HeapSize.paddingOf(entry.keyLength()),
                replacedVersion);
    }

    public Database withReplacedVersion(long version) {
        return new Database(entries, deadlines, usedBytes, paddingBytes, version);
    }

    private CountedTree<Deadline> deadlinesWithout(KeyEntry entry) {
        return entry.hasDeadline() ? deadlines.remove(other -> other.orderTo(entry)) : deadlines;
    }
}
