package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.DelayStart;
import io.mainstay.messaging.queue.command.ParkingMarker;
import io.mainstay.messaging.queue.command.PinningMarker;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Handoff;
import io.mainstay.messaging.queue.command.QueueCommand.KeepRejected;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.PurgeParked;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// Applies the publish commands of a [QueueMachine]: adds a message to each target queue or delayed
/// exchange, unless the target is full or has the message already. Apply thread only.
final class PublishApplier {

    private static final long[] NO_CHUNKS = new long[0];

    private final Map<Long, QueueState> queues;
    private final Map<Long, DelayedExchangeState> delayedExchanges;
    private final ChunkedBodyIndex chunkedBodies;
    private final PublishDeduplicator publishDeduplicator;
    private final HandoffState handoffs;
    private final PreparedTransactions prepared;
    private final QueueChangeTracker changes;
    private boolean isDecided;
    private boolean isGuarded;

    /// The id of an idempotent publish, and the windows that deduplicate it.
    record MessageId(PublishDeduplicator windows, PublishId id) {

        /// Whether the queue could not tell this message, or its retry, from a duplicate.
        boolean isUntrackable(long queue, long timeMs) {
            return windows.isForgotten(queue, id)
                    || (windows.needsRoom(queue, id) && !windows.hasRoom(queue, 0, 0, timeMs));
        }
    }

    PublishApplier(
            Map<Long, QueueState> queues,
            Map<Long, DelayedExchangeState> delayedExchanges,
            ChunkedBodyIndex chunkedBodies,
            PublishDeduplicator publishDeduplicator,
            HandoffState handoffs,
            PreparedTransactions prepared,
            QueueChangeTracker changes) {
        this.prepared = prepared;
        this.handoffs = handoffs;
        this.queues = queues;
        this.delayedExchanges = delayedExchanges;
        this.chunkedBodies = chunkedBodies;
        this.publishDeduplicator = publishDeduplicator;
        this.changes = changes;
    }

    /// Sets whether the next publishes belong to a two-phase commit that is decided. No queue may
    /// reject those, even if its limits were lowered meanwhile.
    void setDecided(boolean decided) {
        isDecided = decided;
    }

    /// Sets whether the next publishes belong to a transaction whose ids the leader has checked.
    void setGuarded(boolean guarded) {
        isGuarded = guarded;
    }

    Applied<PublishReply> publish(long timeMs, Publish publish, @Nullable MessageId once) {
        return publish(timeMs, publish, once, NO_CHUNKS) >= 0
                ? QueueMachine.STORED
                : QueueMachine.REJECTED;
    }

    Applied<PublishReply> publishOnce(long timeMs, Once once) {
        return publishOnce(timeMs, once.publish(), new MessageId(publishDeduplicator, once.id()));
    }

    Applied<PublishReply> publishOnce(long timeMs, Handoff handoff) {
        String publisher = Long.toHexString(handoff.id().publisher());
        return publishOnce(
                timeMs,
                handoff.publish(),
                new MessageId(
                        handoffs.received, new PublishId(publisher, handoff.id().sequence())));
    }

    private Applied<PublishReply> publishOnce(long timeMs, QueueCommand command, MessageId once) {
        return switch (command) {
            case Publish publish -> publish(timeMs, publish, once);
            case PublishChunked publish -> publishChunked(timeMs, publish, once);
            default ->
                    throw new IllegalArgumentException(
                            "A deduplication id must wrap a publish command: " + command);
        };
    }

    Applied<PublishReply> publishChunked(
            long timeMs, PublishChunked publish, @Nullable MessageId once) {
        long[] chunks = chunkedBodies.complete(publish.part(), publish.upload(), publish.chunks());
        if (chunks == null) {
            return QueueMachine.REJECTED;
        }
        int stored =
                publish(
                        timeMs,
                        new Publish(
                                publish.address(),
                                publish.bytes(),
                                publish.bodyBytes(),
                                publish.ttlMs(),
                                publish.targets()),
                        once,
                        chunks);
        int queuesWithIt = stored >= 0 ? stored : -stored - 1;
        if (queuesWithIt > 0) {
            chunkedBodies.put(publish.address(), queuesWithIt, chunks);
        }
        return stored >= 0 ? QueueMachine.STORED : QueueMachine.REJECTED;
    }

    /// Returns the number `n` of queues that stored the message, or `-n - 1` if any queue rejected
    /// it.
    ///
    /// @param once the publisher and sequence of an idempotent publish, otherwise `null`
    private int publish(long timeMs, Publish publish, @Nullable MessageId once, long[] chunks) {
        boolean allStored = true;
        int stored = 0;
        long[] targets = publish.targets();
        boolean isHandoff = once != null && once.windows() == handoffs.received;
        boolean parks = isHandoff || ParkingMarker.isIn(targets);
        long expiresMs = publish.ttlMs() < 0 ? -1 : timeMs + publish.ttlMs();
        QueueEntry entry =
                new QueueEntry(
                        publish.address(), publish.bytes(), publish.bodyBytes(), timeMs, expiresMs);
        for (int i = 0; i < targets.length; i += 2) {
            QueueState queue = queues.get(targets[i]);
            if (once != null && once.windows().has(targets[i], once.id())) {
                if (once.windows() == publishDeduplicator) {
                    countDuplicate(targets[i]);
                }
                continue;
            }
            if (once != null
                    && !isGuarded
                    && !isDecided
                    && once.isUntrackable(targets[i], timeMs)) {
                allStored = false;
                continue;
            }
            if (queue == null) {
                stored += addDelayed(targets[i], publish, once, timeMs);
                continue;
            }
            boolean fits = isDecided || hasSpace(queue, 1, publish.bodyBytes());
            if (fits) {
                queue.add((int) targets[i + 1], entry);
            } else if (isHandoff
                    && ParkingMarker.isIn(targets)
                    && !queue.overflowed.keepsRejected) {
                continue;
            } else if (parks || queue.overflowed.keepsRejected) {
                queue.overflowed.add((int) targets[i + 1], entry);
                if (queue.messages == 0) {
                    queue.overflowed.admit(prepared);
                }
            } else {
                allStored = false;
                changes.onRejected(queue.id, entry, chunks);
                continue;
            }
            if (fits || parks) {
                recordSequence(queue.id, publish, once, timeMs);
            } else {
                allStored = false;
            }
            changes.onQueueChanged(queue.id, queue);
            stored++;
        }
        return allStored ? stored : -stored - 1;
    }

    /// @param space triples of queue id, messages and body bytes
    boolean hasSpace(long[] space) {
        for (int i = 0; i + 2 < space.length; i += 3) {
            QueueState queue = queues.get(space[i]);
            if (queue != null && !hasSpace(queue, space[i + 1], space[i + 2])) {
                return false;
            }
        }
        return true;
    }

    private boolean hasSpace(QueueState queue, long messages, long bodyBytes) {
        return queue.overflowed.parkedCount() == 0
                && prepared.leavesSpace(queue, messages, bodyBytes);
    }

    /// Gives parked messages the space that a prepared publish to these targets has not used.
    void onReservationEnded(long[] targets) {
        for (int i = 0; i < targets.length; i += 2) {
            if (queues.get(targets[i]) instanceof QueueState queue) {
                admitParked(queue);
            }
        }
    }

    Applied<PublishReply> keepRejected(KeepRejected keep) {
        if (queues.get(keep.queue()) instanceof QueueState queue) {
            queue.overflowed.keepsRejected = keep.enabled();
        }
        return QueueMachine.STORED;
    }

    Applied<PublishReply> purgeParked(PurgeParked purge) {
        if (queues.get(purge.queue()) instanceof QueueState queue) {
            queue.overflowed.purge(purge.upTo());
            admitParked(queue);
        }
        return QueueMachine.STORED;
    }

    private void admitParked(QueueState queue) {
        queue.overflowed.admit(prepared);
        changes.onQueueChanged(queue.id, queue);
    }

    /// Records that the queue has the message, so that a retry is detected as a duplicate.
    private void recordSequence(
            long queue, Publish publish, @Nullable MessageId once, long timeMs) {
        if (once != null) {
            once.windows().add(queue, once.id(), PinningMarker.isIn(publish.targets()), timeMs);
        }
    }

    private void countDuplicate(long id) {
        QueueState queue = queues.get(id);
        if (queue != null) {
            queue.duplicates++;
            changes.onQueueChanged(id, queue);
        }
        DelayedExchangeState delayed = delayedExchanges.get(id);
        if (delayed != null) {
            delayed.duplicates++;
            changes.onExchangeChanged(id, delayed);
        }
    }

    /// Returns 1 if a delayed exchange with this id stored the message, otherwise 0.
    private int addDelayed(long id, Publish publish, @Nullable MessageId once, long timeMs) {
        DelayedExchangeState delayed = delayedExchanges.get(id);
        if (delayed == null) {
            return 0;
        }
        long dueMs =
                ClockReading.endMs(
                        timeMs, DelayStart.of(publish.targets()), Math.max(0, publish.ttlMs()));
        delayed.add(
                new DelayedMessage(dueMs, publish.address(), publish.bytes(), publish.bodyBytes()));
        changes.onExchangeChanged(id, delayed);
        recordSequence(id, publish, once, timeMs);
        return 1;
    }
}
