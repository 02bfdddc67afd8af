package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.view.collection.KeyHasher;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The elements that a blocking command has taken from a key, and how to return them.
///
/// @param elements a list, a sorted set, or a stream with the one consumer group that has read them
/// @param deadlineMs that of the key, which the pop may have removed
/// @param version that of the keyspace before the pop
/// @param keyVersion that of the key's last write
/// @param target the list to which `BLMOVE` has added the element
public record PoppedElements(
        byte[] key,
        Value elements,
        boolean isFromEnd,
        long deadlineMs,
        long version,
        long keyVersion,
        byte @Nullable [] target,
        boolean isToEnd) {
    private static final byte[][] NO_FIELDS = {};

    /// Drops the fields of stream entries. A stream keeps its entries, so their IDs suffice to return them.
    public PoppedElements withoutFields() {
        return mapEntries(id -> StreamEntry.of(id, NO_FIELDS));
    }

    PoppedElements mapEntries(Function<StreamId, StreamEntry> replacement) {
        if (!(elements instanceof StreamValue stream)) {
            return this;
        }
        List<StreamEntry> entries = new ArrayList<>(stream.size());
        stream.entries().forEach(entry -> entries.add(replacement.apply(entry.id())));
        return with(
                new StreamValue(
                        CountedTree.of(entries),
                        stream.lastId(),
                        stream.maxDeletedId(),
                        stream.entriesAdded(),
                        stream.groups()),
                deadlineMs);
    }

    PoppedElements with(Value remainder, long currentDeadlineMs) {
        return new PoppedElements(
                key, remainder, isFromEnd, currentDeadlineMs, version, keyVersion, target, isToEnd);
    }

    void write(FieldWriter out, Consumer<FieldWriter> drain) {
        ValueCodec.write(elements, out.bytes(key), drain);
        out.flag(isFromEnd)
                .number(deadlineMs)
                .number(version)
                .number(keyVersion)
                .bytesOrNull(target)
                .flag(isToEnd);
    }

    static PoppedElements read(FieldReader in, KeyHasher hasher) {
        return new PoppedElements(
                in.bytes(),
                ValueCodec.read(in, hasher),
                in.flag(),
                in.number(),
                in.number(),
                in.number(),
                in.bytesOrNull(),
                in.flag());
    }
}
