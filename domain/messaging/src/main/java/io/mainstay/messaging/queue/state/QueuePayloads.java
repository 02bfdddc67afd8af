package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.tier.PayloadTier;

import java.util.Map;
import java.util.function.BiConsumer;

/// Finds the payloads that the state of a [QueueMachine] refers to, so that the payload store keeps
/// them and tiered storage can offload them. A queue's evicted messages need no local payload.
/// Apply thread only.
final class QueuePayloads {

    private final Map<Long, QueueState> queues;
    private final Map<Long, DelayedExchangeState> delayedExchanges;
    private final ChunkedBodyIndex chunkedBodies;
    private final QueueTransactionState transactions;
    private PayloadTier tier = PayloadTier.NONE;

    QueuePayloads(
            Map<Long, QueueState> queues,
            Map<Long, DelayedExchangeState> delayedExchanges,
            ChunkedBodyIndex chunkedBodies,
            QueueTransactionState transactions) {
        this.queues = queues;
        this.delayedExchanges = delayedExchanges;
        this.chunkedBodies = chunkedBodies;
        this.transactions = transactions;
    }

    /// Any thread.
    PayloadTier tier() {
        return tier;
    }

    void setTier(PayloadTier remoteTier) {
        tier = remoteTier;
    }

    /// See [StateMachine#payloadsNeededFrom].
    long neededFrom() {
        long lowest = Math.min(chunkedBodies.lowestAddress(), transactions.lowestAddress());
        for (QueueState queue : queues.values()) {
            for (PriorityLevel level : queue.levels.values()) {
                lowest =
                        Math.min(lowest, Math.max(level.lowestAddress(), tier.localFrom(queue.id)));
            }
        }
        for (DelayedExchangeState delayed : delayedExchanges.values()) {
            lowest = Math.min(lowest, delayed.lowestAddress());
        }
        return lowest;
    }

    /// See [StateMachine#forEachPayload].
    void forEach(long from, long to, PayloadSink sink) {
        chunkedBodies.forEachLocalChunk(from, to, this::countEvicting, sink);
        transactions.forEachPayload(from, to, sink);
        for (QueueState queue : queues.values()) {
            sink.setStorageClass(tier.storageClass(queue.id, queue.storageClass()));
            long localFrom = Math.max(from, tier.localFrom(queue.id));
            for (PriorityLevel level : queue.levels.values()) {
                level.forEachPayload(localFrom, to, sink);
            }
        }
        sink.setStorageClass(0);
        delayedExchanges.values().forEach(delayed -> delayed.forEachPayload(from, to, sink));
    }

    /// See [StateMachine#livePayloadBytes].
    long liveBytes() {
        long bytes = chunkedBodies.bytes() + transactions.bytes();
        for (QueueState queue : queues.values()) {
            for (PriorityLevel level : queue.levels.values()) {
                bytes += level.storedBytes + level.live * StateMachine.PAYLOAD_OVERHEAD_BYTES;
            }
            bytes -= tier.evictedBytes(queue.id);
        }
        for (DelayedExchangeState delayed : delayedExchanges.values()) {
            bytes +=
                    delayed.storedBytes()
                            + delayed.messages() * StateMachine.PAYLOAD_OVERHEAD_BYTES;
        }
        return Math.max(0, bytes);
    }

    /// Reports the bytes of each queue and delayed exchange, without those in the object store.
    void forEachLocalSize(BiConsumer<Long, Long> sizes) {
        for (QueueState queue : queues.values()) {
            long bytes = -tier.evictedBytes(queue.id);
            for (PriorityLevel level : queue.levels.values()) {
                bytes += sizeOf(level.live, level.storedBytes, level.bytes);
            }
            sizes.accept(queue.id, Math.max(0, bytes));
        }
        delayedExchanges.forEach(
                (id, delayed) ->
                        sizes.accept(
                                id,
                                sizeOf(
                                        delayed.messages(),
                                        delayed.storedBytes(),
                                        delayed.bytes())));
    }

    /// The stored bytes lack the bodies that are chunked, and the body bytes lack the headers.
    private static long sizeOf(long messages, long storedBytes, long bodyBytes) {
        return Math.max(storedBytes, bodyBytes) + messages * StateMachine.PAYLOAD_OVERHEAD_BYTES;
    }

    long lowestAddressOf(long owner) {
        return queues.get(owner) instanceof QueueState queue
                ? queue.lowestAddress()
                : Long.MAX_VALUE;
    }

    void forEachOf(long owner, long from, long to, PayloadSink sink) {
        QueueState queue = queues.get(owner);
        if (queue != null) {
            queue.levels.values().forEach(level -> level.forEachPayload(from, to, sink));
            chunkedBodies.forEachChunkOf(queue::hasMessageAt, from, to, sink);
        }
    }

    long lowestUnassignedAddress() {
        return Math.min(transactions.lowestAddress(), chunkedBodies.lowestUploadAddress());
    }

    /// Counts the queues that have the message, and this chunk of it only in the object store.
    private long countEvicting(long message, long chunk) {
        return tier.remoteOwners()
                .filter(
                        id -> {
                            QueueState queue = queues.get(id);
                            return queue != null
                                    && chunk < tier.localFrom(id)
                                    && queue.hasMessageAt(message);
                        })
                .count();
    }
}
