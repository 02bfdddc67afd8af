package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.view.collection.KeyHasher;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;

/// The popped elements that return to their key if their [PopTicket] is abandoned, by key. Immutable.
///
/// They are in no key, yet commands that delete or expire apply to them too. Otherwise a cancelled
/// job could reappear.
public record ReturnableIndex(CountedTree<Row> rows) {
    public static final ReturnableIndex EMPTY = new ReturnableIndex(CountedTree.empty());

    /// @param version that of its [PoppedElements]
    /// @param elements not empty
    public record Pop(long version, Value elements) implements Weighted {
        @Override
        public long usedBytes() {
            return 32 + elements.usedBytes();
        }
    }

    /// @param deadlineMs that of the key, which may no longer exist
    /// @param pops ordered by version
    public record Row(
            String namespace, int database, byte[] key, long deadlineMs, CountedTree<Pop> pops)
            implements Weighted {
        public Row withDeadline(long changedMs) {
            return new Row(namespace, database, key, changedMs, pops);
        }

        public Row withPops(CountedTree<Pop> changed) {
            return new Row(namespace, database, key, deadlineMs, changed);
        }

        public boolean isExpired(long timeMs) {
            return deadlineMs != KeyEntry.NO_DEADLINE && timeMs > deadlineMs;
        }

        @Override
        public long usedBytes() {
            return 128L + key.length + pops.usedBytes();
        }

        private int orderTo(String otherNamespace, int otherDatabase) {
            int order = namespace.compareTo(otherNamespace);
            return order != 0 ? order : Integer.compare(database, otherDatabase);
        }

        private int orderTo(String otherNamespace, int otherDatabase, byte[] otherKey) {
            int order = orderTo(otherNamespace, otherDatabase);
            return order != 0 ? order : Arrays.compareUnsigned(key, otherKey);
        }
    }

    public @Nullable Row find(String namespace, int database, byte[] key) {
        return rows.isEmpty() ? null : rows.find(row -> row.orderTo(namespace, database, key));
    }

    /// Replaces the row of a key, or removes it if it has no pops.
    public ReturnableIndex with(Row changed) {
        return new ReturnableIndex(
                changed.pops.isEmpty()
                        ? rows.remove(
                                row ->
                                        row.orderTo(
                                                changed.namespace, changed.database, changed.key))
                        : rows.put(
                                row ->
                                        row.orderTo(
                                                changed.namespace, changed.database, changed.key),
                                changed));
    }

    public ReturnableIndex with(PopTicket.Request request, PoppedElements popped, long timeMs) {
        CountedTree<Pop> earlier =
                find(request.namespace(), request.database(), popped.key()) instanceof Row row
                                && !row.isExpired(timeMs)
                        ? row.pops
                        : CountedTree.empty();
        return with(
                new Row(
                        request.namespace(),
                        request.database(),
                        popped.key(),
                        popped.deadlineMs(),
                        earlier.put(
                                pop -> Long.compare(pop.version, popped.version()),
                                new Pop(popped.version(), popped.elements()))));
    }

    /// Returns a ticket's elements that no command has deleted, or null if none is left.
    public @Nullable PoppedElements remainderOf(
            PopTicket.Request request, PoppedElements popped, long timeMs) {
        return rowOf(request, popped) instanceof Row row
                        && !row.isExpired(timeMs)
                        && row.pops.find(each -> Long.compare(each.version, popped.version()))
                                instanceof Pop pop
                ? popped.with(pop.elements, row.deadlineMs)
                : null;
    }

    public ReturnableIndex without(PopTicket.Request request, PoppedElements popped) {
        return rowOf(request, popped) instanceof Row row
                ? with(
                        row.withPops(
                                row.pops.remove(
                                        pop -> Long.compare(pop.version, popped.version()))))
                : this;
    }

    private @Nullable Row rowOf(PopTicket.Request request, PoppedElements popped) {
        return find(request.namespace(), request.database(), popped.key());
    }

    public ReturnableIndex withoutDatabase(String namespace, int database) {
        return new ReturnableIndex(
                rows.removeRange(
                        rows.countWhile(row -> row.orderTo(namespace, database) < 0),
                        rows.countWhile(row -> row.orderTo(namespace, database) <= 0)));
    }

    void write(FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(rows.size());
        for (Row row : rows) {
            out.text(row.namespace).number(row.database).bytes(row.key).number(row.deadlineMs);
            out.number(row.pops.size());
            for (Pop pop : row.pops) {
                ValueCodec.write(pop.elements, out.number(pop.version), drain);
                drain.accept(out);
            }
        }
    }

    static ReturnableIndex read(FieldReader in, KeyHasher hasher) {
        return new ReturnableIndex(CountedTree.of(in.list(() -> readRow(in, hasher))));
    }

    private static Row readRow(FieldReader in, KeyHasher hasher) {
        return new Row(
                in.text(),
                (int) in.number(),
                in.bytes(),
                in.number(),
                CountedTree.of(in.list(() -> new Pop(in.number(), ValueCodec.read(in, hasher)))));
    }
}
