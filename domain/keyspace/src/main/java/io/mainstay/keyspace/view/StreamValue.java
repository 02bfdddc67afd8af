package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;

import org.jspecify.annotations.Nullable;

/// A stream.
///
/// @param entries sorted by ID
/// @param lastId the highest ID ever added
/// @param maxDeletedId the highest ID that XDEL has removed
/// @param groups sorted by name
public record StreamValue(
        CountedTree<StreamEntry> entries,
        StreamId lastId,
        StreamId maxDeletedId,
        long entriesAdded,
        CountedTree<StreamGroup> groups)
        implements Value {

    public static final StreamValue EMPTY =
            new StreamValue(
                    CountedTree.empty(), StreamId.MIN, StreamId.MIN, 0, CountedTree.empty());

    public StreamId firstId() {
        return entries.isEmpty() ? StreamId.MIN : entries.first().id();
    }

    public @Nullable StreamEntry find(StreamId id) {
        return entries.find(entry -> entry.id().compareTo(id));
    }

    public int countBefore(StreamId id) {
        return entries.countWhile(entry -> entry.id().isBefore(id));
    }

    public int countThrough(StreamId id) {
        return entries.countWhile(entry -> !entry.id().isAfter(id));
    }

    public StreamValue append(StreamEntry entry) {
        return new StreamValue(
                entries.append(entry), entry.id(), maxDeletedId, entriesAdded + 1, groups);
    }

    public StreamValue withoutOldest(int count) {
        return new StreamValue(
                entries.removeRange(0, count), lastId, maxDeletedId, entriesAdded, groups);
    }

    public StreamValue withoutEntry(StreamId id) {
        CountedTree<StreamEntry> rest = entries.remove(entry -> entry.id().compareTo(id));
        return rest.size() == size()
                ? this
                : new StreamValue(
                        rest,
                        lastId,
                        id.isAfter(maxDeletedId) ? id : maxDeletedId,
                        entriesAdded,
                        groups);
    }

    public @Nullable StreamGroup group(Bytes name) {
        return groups.find(group -> group.name().compareTo(name));
    }

    public StreamValue withGroup(StreamGroup group) {
        return new StreamValue(
                entries,
                lastId,
                maxDeletedId,
                entriesAdded,
                groups.put(other -> other.name().compareTo(group.name()), group));
    }

    public StreamValue withoutGroup(Bytes name) {
        return new StreamValue(
                entries,
                lastId,
                maxDeletedId,
                entriesAdded,
                groups.remove(group -> group.name().compareTo(name)));
    }

    public boolean hasUndelivered(StreamGroup group) {
        return !group.returned().isEmpty() || countThrough(group.lastDeliveredId()) < size();
    }

    /// Returns whether a group's `entriesRead` is known, and XDEL has left no gap ahead of it.
    public boolean isCounterValid(StreamGroup group) {

        return entriesAdded > 0
                && group.entriesRead() != StreamGroup.UNKNOWN
                && !hasGapFrom(group.lastDeliveredId());
    }

    /// Returns whether XDEL may have left a gap at or after `id`.
    private boolean hasGapFrom(StreamId id) {
        return size() > 0 && !maxDeletedId.equals(StreamId.MIN) && !id.isAfter(maxDeletedId);
    }

    /// Returns the number of entries ever added up to `id`, or [StreamGroup#UNKNOWN] where Redis
    /// cannot derive it.
    public long entriesAddedThrough(StreamId id) {
        if (entriesAdded == 0 || id.equals(lastId) || (size() == 0 && id.isBefore(lastId))) {
            return entriesAdded;
        }
        if (id.isAfter(firstId()) || hasGapFrom(firstId())) {
            return StreamGroup.UNKNOWN;
        }
        return entriesAdded - size() + (id.equals(firstId()) ? 1 : 0);
    }

    @Override
    public String typeName() {
        return "stream";
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public boolean mayBeEmpty() {
        return true;
    }

    @Override
    public long usedBytes() {
        return 200 + entries.usedBytes() + groups.usedBytes();
    }
}
