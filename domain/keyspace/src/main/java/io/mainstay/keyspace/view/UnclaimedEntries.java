package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.view.collection.KeyHasher;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/// The stream entries of the served [PopTicket]s, which a trim may remove from their stream before the
/// claim. Each is stored once, however many consumer groups have got it. Immutable.
record UnclaimedEntries(CountedTree<Row> rows) {
    static final UnclaimedEntries EMPTY = new UnclaimedEntries(CountedTree.empty());

    /// @param keyVersion identifies the stream
    record Row(long keyVersion, StreamEntry entry, long tickets) implements Weighted {
        @Override
        public long usedBytes() {
            return 32 + entry.usedBytes();
        }
    }

    private static ToIntFunction<Row> probe(long keyVersion, StreamId id) {
        return row ->
                row.keyVersion != keyVersion
                        ? Long.compare(row.keyVersion, keyVersion)
                        : row.entry.id().compareTo(id);
    }

    /// @param change 1 to add a ticket's entries, or -1 to remove them
    UnclaimedEntries count(List<PoppedElements> popped, int change) {
        CountedTree<Row> changed = rows;
        for (PoppedElements each : popped) {
            if (each.elements() instanceof StreamValue stream) {
                for (StreamEntry entry : stream.entries()) {
                    ToIntFunction<Row> probe = probe(each.keyVersion(), entry.id());
                    Row old =
                            Objects.requireNonNullElse(
                                    changed.find(probe), new Row(each.keyVersion(), entry, 0));
                    changed =
                            old.tickets + change == 0
                                    ? changed.remove(probe)
                                    : changed.put(
                                            probe,
                                            new Row(
                                                    old.keyVersion,
                                                    old.entry,
                                                    old.tickets + change));
                }
            }
        }
        return new UnclaimedEntries(changed);
    }

    PoppedElements withFields(PoppedElements popped) {
        return popped.mapEntries(
                id -> Objects.requireNonNull(rows.find(probe(popped.keyVersion(), id))).entry);
    }

    void write(FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(rows.size());
        for (Row row : rows) {
            ValueCodec.write(
                    StreamValue.EMPTY.append(row.entry), out.number(row.keyVersion), drain);
            out.number(row.tickets);
        }
    }

    static UnclaimedEntries read(FieldReader in, KeyHasher hasher) {
        return new UnclaimedEntries(
                CountedTree.of(
                        in.list(
                                () ->
                                        new Row(
                                                in.number(),
                                                ((StreamValue) ValueCodec.read(in, hasher))
                                                        .entries()
                                                        .first(),
                                                in.number()))));
    }
}
