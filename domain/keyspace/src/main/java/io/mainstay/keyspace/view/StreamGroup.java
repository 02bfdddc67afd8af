package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.api.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/// A consumer group of a stream. Each pending entry is also listed by the consumer that owns it.
///
/// @param entriesRead the number of entries ever added up to `lastDeliveredId`, or [#UNKNOWN]
/// @param pending sorted by ID
/// @param consumers sorted by name
/// @param returned the pending entries that no client has received, sorted. The group delivers them
///     before new ones
public record StreamGroup(
        Bytes name,
        StreamId lastDeliveredId,
        long entriesRead,
        CountedTree<Pending> pending,
        CountedTree<Consumer> consumers,
        CountedTree<StreamId> returned)
        implements Weighted {

    public static final long UNKNOWN = -1;

    /// An entry that was delivered and is unacked.
    public record Pending(StreamId id, Bytes owner, long deliveredMs, long deliveries)
            implements Weighted {
        public long idleMs(long timeMs) {
            return Math.max(0, timeMs - deliveredMs);
        }

        @Override
        public long usedBytes() {
            return 48;
        }
    }

    /// A member of the group.
    ///
    /// @param seenMs the time of its last attempt to read or claim
    /// @param activeMs the time of the last attempt that returned entries, or [#UNKNOWN]
    public record Consumer(Bytes name, long seenMs, long activeMs, CountedTree<StreamId> pending)
            implements Weighted {
        @Override
        public long usedBytes() {
            return 132L + name.array().length + pending.usedBytes();
        }

        Consumer withPending(CountedTree<StreamId> ids) {
            return new Consumer(name, seenMs, activeMs, ids);
        }
    }

    public static StreamGroup empty(Bytes name, StreamId lastDeliveredId, long entriesRead) {
        return new StreamGroup(
                name,
                lastDeliveredId,
                entriesRead,
                CountedTree.empty(),
                CountedTree.empty(),
                CountedTree.empty());
    }

    public StreamGroup withPosition(StreamId id, long read) {
        return new StreamGroup(name, id, read, pending, consumers, returned);
    }

    public StreamGroup withReturned(CountedTree<StreamId> ids) {
        return new StreamGroup(name, lastDeliveredId, entriesRead, pending, consumers, ids);
    }

    /// Marks an entry as never received. It is pending until its next delivery, so that a claim finds it too.
    public StreamGroup withReturned(StreamId id, Bytes ownerName, long deliveredMs) {
        return withPending(id, ownerName, deliveredMs, 0)
                .withReturned(returned.put(other -> other.compareTo(id), id));
    }

    public boolean isReturned(StreamId id) {
        return !returned.isEmpty() && returned.find(other -> other.compareTo(id)) != null;
    }

    private StreamGroup withoutReturned(StreamId id) {
        return returned.isEmpty()
                ? this
                : withReturned(returned.remove(other -> other.compareTo(id)));
    }

    public @Nullable Consumer consumer(Bytes consumerName) {
        return consumers.find(consumer -> consumer.name.compareTo(consumerName));
    }

    public StreamGroup withConsumer(Consumer consumer) {
        return with(pending, consumers.put(other -> other.name.compareTo(consumer.name), consumer));
    }

    /// Removes a consumer and its pending entries. Returned ones pass to another consumer, if there is one.
    public StreamGroup withoutConsumer(Consumer consumer) {
        StreamGroup rest =
                with(pending, consumers.remove(other -> other.name.compareTo(consumer.name)));
        for (StreamId id : consumer.pending) {
            rest =
                    rest.withoutReturned(id)
                            .with(
                                    rest.pending.remove(entry -> entry.id.compareTo(id)),
                                    rest.consumers);
            if (isReturned(id) && !rest.consumers.isEmpty()) {
                rest = rest.withReturned(id, rest.consumers.first().name, consumer.seenMs);
            }
        }
        return rest;
    }

    public int countPendingBefore(StreamId id) {
        return pending.countWhile(entry -> entry.id.isBefore(id));
    }

    public @Nullable Pending findPending(StreamId id) {
        return pending.find(entry -> entry.id.compareTo(id));
    }

    /// Assigns an entry to an existing consumer, and takes it from any previous owner.
    public StreamGroup withPending(
            StreamId id, Bytes ownerName, long deliveredMs, long deliveries) {
        StreamGroup rest = withoutPending(id);
        Consumer owner = Objects.requireNonNull(rest.consumer(ownerName));
        Pending entry = new Pending(id, owner.name, deliveredMs, deliveries);
        return rest.with(rest.pending.put(other -> other.id.compareTo(id), entry), rest.consumers)
                .withConsumer(
                        owner.withPending(owner.pending.put(other -> other.compareTo(id), id)));
    }

    public StreamGroup withoutPending(StreamId id) {
        Pending entry = findPending(id);
        if (entry == null) {
            return this;
        }
        Consumer owner = Objects.requireNonNull(consumer(entry.owner));
        return withoutReturned(id)
                .with(pending.remove(other -> other.id.compareTo(id)), consumers)
                .withConsumer(
                        owner.withPending(owner.pending.remove(other -> other.compareTo(id))));
    }

    private StreamGroup with(CountedTree<Pending> newPending, CountedTree<Consumer> newConsumers) {
        return new StreamGroup(
                name, lastDeliveredId, entriesRead, newPending, newConsumers, returned);
    }

    @Override
    public long usedBytes() {
        return 212L
                + name.array().length
                + pending.usedBytes()
                + consumers.usedBytes()
                + returned.usedBytes();
    }
}
