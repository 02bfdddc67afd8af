package io.mainstay.keyspace.rules.family;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.PoppedElements;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import java.util.ArrayList;
import java.util.List;

/// Records the entries that `XREADGROUP` delivers, and returns them to their group if no client has
/// received them.
///
/// A delivery is stored as a stream with only those entries, the group at its earlier position, and
/// the consumer. The consumer was seen at the time of the delivery, and is active unless it used `NOACK`.
public final class StreamDeliveries {
    private StreamDeliveries() {}

    static void record(
            Execution execution,
            byte[] key,
            GroupEditor editor,
            List<StreamEntry> entries,
            boolean isNoAck) {
        if (entries.isEmpty() || !execution.recordsPops()) {
            return;
        }
        StreamGroup group = editor.group();
        long nowMs = execution.timeMs();
        var consumer =
                new StreamGroup.Consumer(
                        editor.consumer().name(),
                        nowMs,
                        isNoAck ? StreamGroup.UNKNOWN : nowMs,
                        CountedTree.empty());
        execution.beforeDelivery(
                key,
                new StreamValue(
                                CountedTree.of(entries),
                                entries.getLast().id(),
                                StreamId.MIN,
                                0,
                                CountedTree.empty())
                        .withGroup(
                                StreamGroup.empty(
                                                group.name(),
                                                group.lastDeliveredId(),
                                                group.entriesRead())
                                        .withConsumer(consumer)));
    }

    /// Returns the reply of the command that made these deliveries.
    public static Reply reply(Execution execution, List<PoppedElements> deliveries) {
        List<Reply> items = new ArrayList<>();
        for (PoppedElements delivery : deliveries) {
            CountedTree<StreamEntry> entries = ((StreamValue) delivery.elements()).entries();
            items.add(Reply.bulk(delivery.key()));
            items.add(StreamCommands.reply(execution, entries.slice(0, entries.size())));
        }
        return StreamReadCommand.replyOf(execution, items);
    }

    /// Moves the group back if this was its last delivery, and otherwise marks the entries as
    /// [returned][StreamGroup#returned]. Skips those that a client has read, claimed or acknowledged since.
    public static void revert(Execution execution, byte[] key, StreamValue delivery) {
        StreamGroup before = delivery.groups().first();
        StreamGroup.Consumer consumer = before.consumers().first();
        if (!(execution.entry(key) instanceof KeyEntry stored
                && stored.value() instanceof StreamValue stream
                && stream.group(before.name()) instanceof StreamGroup current
                && current.consumer(consumer.name()) != null)) {
            return;
        }
        List<StreamId> unread = new ArrayList<>();
        for (StreamEntry entry : delivery.entries()) {
            if (consumer.activeMs() == StreamGroup.UNKNOWN
                    || new StreamGroup.Pending(entry.id(), consumer.name(), consumer.seenMs(), 1)
                            .equals(current.findPending(entry.id()))) {
                unread.add(entry.id());
            }
        }
        StreamGroup group =
                unread.size() == delivery.size()
                                && current.lastDeliveredId().equals(delivery.lastId())
                                && delivery.lastId().isAfter(before.lastDeliveredId())
                        ? current.withPosition(before.lastDeliveredId(), before.entriesRead())
                        : current;
        for (StreamId id : unread) {
            group =
                    id.isAfter(group.lastDeliveredId())
                            ? group.withoutPending(id)
                            : group.withReturned(id, consumer.name(), consumer.seenMs());
        }
        execution.updateGroups(key, stream.withGroup(group));
        execution.signalReady(key);
    }
}
