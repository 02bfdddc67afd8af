package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireMessage;
import io.mainstay.head.openwire.wire.OpenWireMessageId;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.AckType;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessageAck;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.client.ClientConsumer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Translates the message ids in one consumer's acks to delivery tags, and tracks which messages
/// are still in the client's prefetch buffer. Confined to the event loop.
///
/// An ack names a range in the order in which the application received its messages. That is the
/// dispatch order, except that messages which it received before a failover come first.
final class DispatchedMessages {

    /// @param idHash distinguishes messages with the same key, as after the restore of a backup
    record Entry(
            OpenWireMessageId.Key key,
            int idHash,
            long dispatchNumber,
            ClientConsumer source,
            long tag,
            boolean redelivered) {

        void settle(Settlement settlement) {
            source.settle(tag, false, settlement);
        }
    }

    private final Map<OpenWireMessageId.Key, Entry> replayed = new LinkedHashMap<>();
    private final Map<OpenWireMessageId.Key, Entry> dispatched = new LinkedHashMap<>();

    /// The messages that the application is not known to have received, by dispatch number.
    private final LinkedHashMap<Long, Entry> buffered = new LinkedHashMap<>();

    /// See [#holdSuspectedDuplicate].
    private final LinkedHashSet<Entry> suspectedDuplicates = new LinkedHashSet<>();

    private final Map<Long, List<Entry>> ackedByTransaction = new HashMap<>();

    void add(OpenWireMessage message, ClientConsumer source, long tag) {
        OpenWireMessageId id = message.id();
        Entry entry =
                new Entry(
                        id.key(),
                        Objects.hashCode(id.text()),
                        id.dispatchNumber(),
                        source,
                        tag,
                        message.redeliveries() > 0);
        dispatched.put(entry.key, entry);
        buffered.put(entry.dispatchNumber, entry);
    }

    boolean contains(OpenWireMessageId.Key key) {
        return dispatched.containsKey(key) || replayed.containsKey(key);
    }

    int bufferedCount() {
        return buffered.size();
    }

    private @Nullable Entry find(OpenWireMessageId id) {
        Entry entry = dispatched.getOrDefault(id.key(), replayed.get(id.key()));
        return entry != null && entry.idHash == Objects.hashCode(id.text()) ? entry : null;
    }

    /// Ignores an id from an earlier socket, whose neighbours may have been different messages.
    private @Nullable Entry findRangeEnd(@Nullable OpenWireMessageId id) {
        if (id == null) {
            return null;
        }
        Entry entry = find(id);
        return entry != null
                        && (entry.dispatchNumber == id.dispatchNumber()
                                || replayed.containsKey(entry.key))
                ? entry
                : null;
    }

    /// Whether an id is that of an unacked dispatch on this socket.
    boolean isCurrent(OpenWireMessageId id) {
        return findRangeEnd(id) != null;
    }

    /// Returns the messages that an ack names. They are fewer than its count if some are no longer
    /// here, and none if the range might include a message that the application has not received.
    List<Entry> match(MessageAck ack) {
        return match(ack, ack.count());
    }

    /// Returns the whole range of an ack, including messages that the client has not counted.
    List<Entry> span(MessageAck ack) {
        return match(ack, Integer.MAX_VALUE);
    }

    private List<Entry> match(MessageAck ack, int maxCount) {
        if (ack.count() <= 1 || ack.type() == AckType.INDIVIDUAL) {
            Entry only = find(ack.last());
            return only == null ? List.of() : List.of(only);
        }
        Entry first = findRangeEnd(ack.first());
        Entry last = findRangeEnd(ack.last());
        if (last == null
                || (first == null
                        && ack.first() != null
                        && ack.transaction() != OpenWireRequest.NO_TRANSACTION)) {
            return List.of();
        }
        List<Entry> range = new ArrayList<>();
        for (Iterator<Entry> entries = inOrder().iterator();
                entries.hasNext() && range.size() < maxCount; ) {
            Entry entry = entries.next();
            if (first == null || !range.isEmpty() || entry.dispatchNumber == first.dispatchNumber) {
                range.add(entry);
            }
            if (entry.dispatchNumber == last.dispatchNumber) {
                return range;
            }
        }
        return List.of();
    }

    private Stream<Entry> inOrder() {
        return Stream.concat(replayed.values().stream(), dispatched.values().stream());
    }

    void markReceivedUpTo(long dispatchNumber) {
        while (!buffered.isEmpty() && buffered.firstEntry().getKey() <= dispatchNumber) {
            buffered.pollFirstEntry();
        }
    }

    /// Notes that the application received a message before a failover.
    void markReplayed(OpenWireMessageId id) {
        Entry entry = find(id);
        if (entry != null) {
            remove(entry);
            replayed.put(entry.key, entry);
        }
    }

    /// Keeps a redelivered message that the client has suppressed as a duplicate. The application
    /// may still hold its first delivery, and then acks that before any later dispatch.
    ///
    /// @return false if there is no such message
    boolean holdSuspectedDuplicate(OpenWireMessageId id) {
        Entry entry = find(id);
        if (entry == null || !entry.redelivered) {
            return false;
        }
        markReplayed(id);
        if (ackedByTransaction.values().stream().noneMatch(acked -> acked.contains(entry))) {
            suspectedDuplicates.add(entry);
        }
        return true;
    }

    /// Removes the suspected duplicates before a dispatch, which the application has skipped.
    List<Entry> removeSuspectedDuplicatesBefore(long dispatchNumber) {
        if (suspectedDuplicates.isEmpty()) {
            return List.of();
        }
        List<Entry> skipped =
                suspectedDuplicates.stream()
                        .filter(entry -> entry.dispatchNumber < dispatchNumber)
                        .toList();
        skipped.forEach(this::remove);
        return skipped;
    }

    /// Returns the unacked messages that the application has received.
    List<Entry> received() {
        return inOrder().filter(entry -> !buffered.containsKey(entry.dispatchNumber)).toList();
    }

    void remove(Entry entry) {
        suspectedDuplicates.remove(entry);
        buffered.remove(entry.dispatchNumber);
        if (dispatched.remove(entry.key) == null) {
            replayed.remove(entry.key);
        }
    }

    void addToTransaction(long transaction, Entry entry) {
        suspectedDuplicates.remove(entry);
        buffered.remove(entry.dispatchNumber);
        ackedByTransaction.computeIfAbsent(transaction, _ -> new ArrayList<>()).add(entry);
    }

    void endTransaction(long transaction, boolean committed) {
        List<Entry> acked = ackedByTransaction.remove(transaction);
        if (acked != null && committed) {
            acked.forEach(this::remove);
        }
    }
}
