package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/// Reserves room in the deduplication state for the new publishers of transactions, from the
/// leader's check until they are applied. Apply thread only.
final class PublisherReservations {

    private record Reservation(CommitId id, int publishers) {}

    private final QueueMachine machine;
    private final LongSupplier nowMs;
    private final Map<QueueCommitStep, Integer> proposed = new HashMap<>();
    private final List<Reservation> prepared = new ArrayList<>();
    private int reserved;

    PublisherReservations(QueueMachine machine, LongSupplier nowMs) {
        this.machine = machine;
        this.nowMs = nowMs;
    }

    /// Returns `false`, and reserves nothing, if a message is too old to deduplicate or its
    /// publisher does not fit.
    boolean reserve(QueueCommitStep step, List<TargetedMessage> messages) {
        releaseResolved();
        Set<Map.Entry<Long, String>> added = new HashSet<>();
        for (TargetedMessage each : messages) {
            if (each.message().publishId() instanceof PublishId id) {
                for (int i = 0; i < each.targets().length; i += 2) {
                    long queue = each.targets()[i];
                    boolean isNew =
                            machine.isNewPublisher(queue, id)
                                    && added.add(Map.entry(queue, id.publisher()));
                    if (machine.isForgotten(queue, id) || (isNew && !fits(queue, added.size()))) {
                        return false;
                    }
                }
            }
        }
        if (!added.isEmpty()) {
            proposed.put(step, added.size());
            reserved += added.size();
        }
        return true;
    }

    private boolean fits(long queue, int publishers) {
        return machine.hasRoomForPublishers(queue, reserved + publishers, nowMs.getAsLong());
    }

    /// Releases the step's room, unless its transaction is prepared.
    void onCompleted(QueueCommitStep step, @Nullable CommitRole role) {
        if (proposed.remove(step) instanceof Integer publishers) {
            if (role != null && machine.prepared().contains(role.id())) {
                prepared.add(new Reservation(role.id(), publishers));
            } else {
                reserved -= publishers;
            }
        }
    }

    private void releaseResolved() {
        for (var reservations = prepared.iterator(); reservations.hasNext(); ) {
            Reservation next = reservations.next();
            if (!machine.prepared().contains(next.id)) {
                reservations.remove();
                reserved -= next.publishers;
            }
        }
    }

    void onLeadershipLost() {
        proposed.clear();
        prepared.clear();
        reserved = 0;
    }
}
