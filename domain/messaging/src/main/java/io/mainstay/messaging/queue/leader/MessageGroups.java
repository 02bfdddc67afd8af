package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.HeaderScanner;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Assigns a queue's message groups to consumers. Apply thread only.
///
/// A group never changes its consumer while it has unacked messages. Without them, it is released when it is closed, when its consumer has left or stands by, or to stay within [#MAX_IDLE_GROUPS]. Nothing is logged: a new leader reads the groups from the unacked messages that clients report.
final class MessageGroups {
    static final long NO_GROUP = 0;

    private static final int MAX_IDLE_GROUPS = 16_384;
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final byte[] HEADER =
            ConsumerOptions.GROUP_HEADER.getBytes(StandardCharsets.UTF_8);

    private final Runnable rescan;
    private final Predicate<QueueConsumerState> isInactive;
    private final Map<Long, Group> byKey = new HashMap<>();
    private final Map<Long, Group> byUnacked = new HashMap<>();

    /// The groups without unacked messages, the least recently used first.
    private final LinkedHashSet<Group> idle = new LinkedHashSet<>();

    /// The owners of restored unacked messages that have not been read yet, by sequence.
    private final TreeMap<Long, QueueConsumerState> unresolved = new TreeMap<>();

    private static final class Group {
        final long key;
        QueueConsumerState owner;
        int unacked;
        boolean closed;

        /// The last message, in delivery order, that another consumer skipped and that may still be ready.
        long lastSkipped = ReadyMessages.NONE;

        Group(long key, QueueConsumerState owner) {
            this.key = key;
            this.owner = owner;
        }
    }

    /// @param rescan runs when messages that consumers have skipped become available to them
    /// @param isInactive whether a consumer has left or stands by
    MessageGroups(Runnable rescan, Predicate<QueueConsumerState> isInactive) {
        this.isInactive = isInactive;
        this.rescan = rescan;
    }

    /// Returns the hash of the message's group name, which may be long, or [#NO_GROUP].
    static long keyOf(StoredMessage message) {
        String name = HeaderScanner.findString(message.storedProperties(), HEADER);
        if (name == null) {
            return NO_GROUP;
        }
        long hash = FNV_OFFSET;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * FNV_PRIME;
        }
        return hash | Long.MIN_VALUE;
    }

    /// Returns whether the group belongs to another consumer, and then records the skip.
    boolean skipIfForeign(long key, long sequence, QueueConsumerState consumer) {
        Group group = byKey.get(key);
        if (group == null || group.owner == consumer) {
            return false;
        }
        // Inverting the priority makes unsigned order equal delivery order.
        if (group.lastSkipped == ReadyMessages.NONE
                || Long.compareUnsigned(
                                sequence ^ ReadyMessages.START,
                                group.lastSkipped ^ ReadyMessages.START)
                        > 0) {
            group.lastSkipped = sequence;
        }
        return true;
    }

    /// Returns the message to deliver: a marked copy if it assigns or reopens its group.
    StoredMessage markIfFirst(long key, StoredMessage message) {
        return key == NO_GROUP || (byKey.get(key) instanceof Group group && !group.closed)
                ? message
                : message.withAddedHeaders(
                        FieldTable.EMPTY.with(MessageHeaders.FIRST_OF_GROUP, true));
    }

    void onDelivered(long key, long sequence, StoredMessage message, QueueConsumerState consumer) {
        Group group = byKey.computeIfAbsent(key, _ -> new Group(key, consumer));
        idle.remove(group);
        group.closed =
                message.decodeProperties().headers().get(ConsumerOptions.GROUP_SEQUENCE_HEADER)
                                instanceof Number number
                        && number.longValue() < 0;
        if (group.lastSkipped == sequence && !consumer.hasSelector()) {
            group.lastSkipped = ReadyMessages.NONE;
        }
        group.unacked++;
        byUnacked.put(sequence, group);
        if (consumer.spec.autoAck()) {
            onSettled(sequence);
        }
    }

    /// Called when a message is no longer unacked.
    void onSettled(long sequence) {
        if (!unresolved.isEmpty()) {
            unresolved.remove(sequence);
        }
        Group group = byUnacked.isEmpty() ? null : byUnacked.remove(sequence);
        if (group == null || --group.unacked > 0) {
            return;
        }
        if (group.closed || isInactive.test(group.owner)) {
            release(group);
        } else if (idle.add(group) && idle.size() > MAX_IDLE_GROUPS) {
            release(idle.getFirst());
        }
    }

    private void release(Group group) {
        idle.remove(group);
        byKey.remove(group.key);
        if (group.lastSkipped != ReadyMessages.NONE) {
            rescan.run();
        }
    }

    void onConsumersChanged() {
        idle.stream().filter(group -> isInactive.test(group.owner)).toList().forEach(this::release);
    }

    /// Called for an unacked message that a consumer brings from an earlier leader or session.
    void onRestored(long sequence, QueueConsumerState owner) {
        Group group = byUnacked.get(sequence);
        if (group == null) {
            unresolved.put(sequence, owner);
        } else {
            group.owner = owner;
        }
    }

    /// Returns the first message from `sequence` on that needs [#resolve], or [ReadyMessages#NONE].
    long nextUnresolved(long sequence) {
        Long next = unresolved.ceilingKey(sequence);
        return next == null ? ReadyMessages.NONE : next;
    }

    /// @param message `null` if it is unreadable
    void resolve(long sequence, @Nullable StoredMessage message) {
        QueueConsumerState owner = unresolved.remove(sequence);
        if (owner != null && message != null && keyOf(message) != NO_GROUP) {
            onDelivered(keyOf(message), sequence, message, owner);
        }
    }
}
