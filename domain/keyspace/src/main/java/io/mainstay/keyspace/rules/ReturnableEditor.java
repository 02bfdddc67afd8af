package io.mainstay.keyspace.rules;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.view.Blob;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.ReturnableIndex;
import io.mainstay.keyspace.view.ReturnableIndex.Pop;
import io.mainstay.keyspace.view.ReturnableIndex.Row;
import io.mainstay.keyspace.view.ScoredMember;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StreamValue;
import io.mainstay.keyspace.view.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Applies a request's deletions and deadlines to the [ReturnableIndex], in the selected database.
/// Replies never depend on it.
public final class ReturnableEditor {
    private final KeyspaceEditor keys;
    private ReturnableIndex index = ReturnableIndex.EMPTY;

    ReturnableEditor(KeyspaceEditor keys) {
        this.keys = keys;
    }

    public ReturnableIndex index() {
        return index;
    }

    public void setIndex(ReturnableIndex current) {
        index = current;
    }

    private @Nullable Row rowOf(byte[] key) {
        return index.find(keys.namespace(), keys.database(), key);
    }

    public void discard(byte[] key) {
        if (rowOf(key) instanceof Row row) {
            index = index.with(row.withPops(CountedTree.empty()));
        }
    }

    void discardDatabase(int database) {
        index = index.withoutDatabase(keys.namespace(), database);
    }

    /// @param replaces tests the current deadline
    public void setDeadline(byte[] key, long deadlineMs, LongPredicate replaces) {
        if (rowOf(key) instanceof Row row
                && !row.isExpired(keys.timeMs())
                && replaces.test(row.deadlineMs())) {
            index = index.with(row.withDeadline(deadlineMs));
        }
    }

    public void discardElement(byte[] key, byte[] element) {
        Predicate<Blob> isEqual =
                each -> {
                    keys.budget().chargeScan(each.length());
                    return each.length() == element.length && Arrays.equals(each.bytes(), element);
                };
        filter(
                key,
                value ->
                        value instanceof ListValue list
                                ? new ListValue(CountedTree.of(without(list.elements(), isEqual)))
                                : value);
    }

    public void discardMembers(byte[] key, Predicate<ScoredMember> isDeleted) {
        filter(
                key,
                value -> {
                    if (!(value instanceof SortedSetValue set)) {
                        return value;
                    }
                    List<ScoredMember> kept = without(set.byRank(), isDeleted);
                    return kept.size() == set.size() ? set : SortedSetValue.of(kept);
                });
    }

    /// Keeps entries from returning to a consumer group that has a new position.
    public void discardDeliveries(byte[] key, Bytes group) {
        filter(
                key,
                value -> {
                    keys.budget().chargeReads(1);
                    return value instanceof StreamValue stream && stream.group(group) != null
                            ? StreamValue.EMPTY
                            : value;
                });
    }

    private <E extends Weighted> List<E> without(CountedTree<E> elements, Predicate<E> isDeleted) {
        keys.budget().chargeReads(elements.size());
        List<E> kept = new ArrayList<>(elements.slice(0, elements.size()));
        kept.removeIf(isDeleted);
        return kept;
    }

    private void filter(byte[] key, UnaryOperator<Value> remainderOf) {
        if (!(rowOf(key) instanceof Row row)) {
            return;
        }
        CountedTree<Pop> pops = row.pops();
        int at = 0;
        for (Pop pop : row.pops()) {
            Value remainder = remainderOf.apply(pop.elements());
            if (remainder.size() == 0) {
                pops = pops.removeRange(at, at + 1);
                continue;
            }
            if (remainder.size() < pop.elements().size()) {
                pops = pops.set(at, new Pop(pop.version(), remainder));
            }
            at++;
        }
        index = index.with(row.withPops(pops));
    }
}
