package io.mainstay.keyspace.state;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.family.StreamDeliveries;
import io.mainstay.keyspace.view.Blob;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.PoppedElements;
import io.mainstay.keyspace.view.ReturnableIndex;
import io.mainstay.keyspace.view.ScoredMember;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StreamValue;

/// Returns popped elements to their key, because no client has received them. They are dropped if
/// the key has another type by now.
final class PopReverter {
    private PopReverter() {}

    static void revert(Execution execution, PoppedElements popped) {
        if (popped.elements() instanceof StreamValue delivery) {
            StreamDeliveries.revert(execution, popped.key(), delivery);
            return;
        }
        KeyEntry entry = execution.entry(popped.key());
        if ((entry != null && !entry.value().typeName().equals(popped.elements().typeName()))
                || !takeFromTarget(execution, popped)) {
            return;
        }
        if (execution.entry(popped.key()) == null) {
            execution.putDeadline(
                    popped.key(),
                    popped.elements() instanceof ListValue ? ListValue.EMPTY : SortedSetValue.EMPTY,
                    popped.deadlineMs());
        }
        if (popped.elements() instanceof ListValue(CountedTree<Blob> elements)) {
            CountedTree<Blob> list = execution.get(popped.key(), ListValue.EMPTY).elements();
            int at = popped.isFromEnd() ? list.size() : 0;
            for (Blob element : elements) {
                list = list.insert(at++, element);
            }
            execution.update(
                    popped.key(), new ListValue(list), popped.isFromEnd() ? "rpush" : "lpush");
        } else {
            SortedSetValue set = execution.get(popped.key(), SortedSetValue.EMPTY);
            for (ScoredMember member : ((SortedSetValue) popped.elements()).byRank()) {
                set =
                        set.byName().get(member.key(), member.hash()) == null
                                ? set.with(member)
                                : set;
            }
            execution.update(popped.key(), set, "zadd");
        }
    }

    /// Returns false if another client has taken a moved element meanwhile.
    private static boolean takeFromTarget(Execution execution, PoppedElements popped) {
        byte[] target = popped.target();
        if (target == null) {
            return true;
        }
        // This is no client's deletion, so an element that was popped from the target still
        // returns.
        ReturnableIndex returnable = execution.returnable().index();
        Reply removed =
                execution.execute(
                        new byte[][] {
                            Bytes.latin1("LREM"),
                            target,
                            Bytes.latin1(popped.isToEnd() ? "-1" : "1"),
                            ((ListValue) popped.elements()).elements().first().bytes()
                        });
        execution.returnable().setIndex(returnable);
        return Reply.ONE.equals(removed);
    }
}
