package io.mainstay.keyspace.view;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.api.SubscriptionKind;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/// The number of subscribers of each channel and pattern, on each node. Immutable.
public record SubscriberIndex(CountedTree<Row> rows) {
    public static final SubscriberIndex EMPTY = new SubscriberIndex(CountedTree.empty());

    private static final Comparator<Row> BY_KIND =
            Comparator.comparing(Row::namespace).thenComparingInt(row -> row.kind.number());
    private static final Comparator<Row> BY_NAME =
            BY_KIND.thenComparing(Row::name, Arrays::compareUnsigned);
    private static final Comparator<Row> ORDER = BY_NAME.thenComparingLong(Row::run);

    @Encoded
    public record Row(String namespace, SubscriptionKind kind, byte[] name, long run, int count)
            implements Weighted {
        static final FieldCodec<Row> CODEC = FieldCodec.of(Row.class);

        @Override
        public long usedBytes() {
            return 104L + namespace.length() + name.length;
        }
    }

    /// A count of 0 removes the row.
    public SubscriberIndex with(Row row) {
        ToIntFunction<Row> probe = other -> ORDER.compare(other, row);
        return new SubscriberIndex(row.count == 0 ? rows.remove(probe) : rows.put(probe, row));
    }

    public SubscriberIndex withoutRun(long run) {
        return new SubscriberIndex(
                CountedTree.of(
                        rows.slice(0, rows.size()).stream()
                                .filter(row -> row.run != run)
                                .toList()));
    }

    /// Returns the rows of a kind, sorted by name.
    public List<Row> rowsOf(String namespace, SubscriptionKind kind) {
        return equalTo(new Row(namespace, kind, new byte[0], 0, 0), BY_KIND);
    }

    public int count(String namespace, SubscriptionKind kind, byte[] name) {
        int count = 0;
        for (Row row : equalTo(new Row(namespace, kind, name, 0, 0), BY_NAME)) {
            count += row.count;
        }
        return count;
    }

    private List<Row> equalTo(Row probe, Comparator<Row> order) {
        return rows.slice(
                rows.countWhile(row -> order.compare(row, probe) < 0),
                rows.countWhile(row -> order.compare(row, probe) <= 0));
    }
}
