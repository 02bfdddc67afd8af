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

    private record Window(long queue, String publisher) {}

    private record Reservation(CommitId id, Set<Window> windows) {}

    private final QueueMachine machine;
    private final LongSupplier nowMs;
    private final Map<QueueCommitStep, Set<Window>> proposed = new HashMap<>();
    private final List<Reservation> prepared = new ArrayList<>();

    /// The number of transactions that have reserved each window.
    private final Map<Window, Integer> reserved = new HashMap<>();

    /// The number of reserved windows of each queue.
    private final Map<Long, Integer> reservedByQueue = new HashMap<>();

    PublisherReservations(QueueMachine machine, LongSupplier nowMs) {
        this.machine = machine;
        this.nowMs = nowMs;
    }

    /// Returns `false`, and reserves nothing, if a message is too old to deduplicate or its
    /// publisher does not fit.
    boolean reserve(QueueCommitStep step, List<TargetedMessage> messages) {
        releaseResolved();
        Set<Window> added = new HashSet<>();
        for (TargetedMessage each : messages) {
            if (each.message().publishId() instanceof PublishId id) {
                for (int i = 0; i < each.targets().length; i += 2) {
                    long queue = each.targets()[i];
                    if (machine.isForgotten(queue, id)
                            || (machine.isNewPublisher(queue, id)
                                    && !tryAdd(new Window(queue, id.publisher()), added))) {
                        release(added);

                        return false;
                    }
                }
            }
        }
        if (!added.isEmpty()) {
            proposed.put(step, added);
        }
        return true;
    }

    private boolean tryAdd(Window window, Set<Window> added) {
        if (!reserved.containsKey(window)) {
            int own = reservedByQueue.getOrDefault(window.queue, 0);
            if (!machine.hasRoomForPublisher(
                    window.queue, reserved.size(), own, nowMs.getAsLong())) {
                return false;
            }
            reservedByQueue.put(window.queue, own + 1);
        }
        if (added.add(window)) {
            reserved.merge(window, 1, Integer::sum);
        }
        return true;
    }

    private void release(Set<Window> windows) {
        for (Window window : windows) {
            if (reserved.computeIfPresent(window, (_, n) -> n == 1 ? null : n - 1) == null) {
                reservedByQueue.computeIfPresent(window.queue, (_, n) -> n == 1 ? null : n - 1);
            }
        }
    }

    /// Releases the step's room, unless its transaction is prepared.
    void onCompleted(QueueCommitStep step, @Nullable CommitRole role) {
        if (proposed.remove(step) instanceof Set<Window> windows) {
            if (role != null && machine.prepared().contains(role.id())) {
                prepared.add(new Reservation(role.id(), windows));
            } else {
                release(windows);
            }
        }
    }

    private void releaseResolved() {
        for (var reservations = prepared.iterator(); reservations.hasNext(); ) {
            Reservation next = reservations.next();
            if (!machine.prepared().contains(next.id)) {
                reservations.remove();
                release(next.windows);
            }
        }
    }

    void onLeadershipLost() {
        proposed.clear();
        prepared.clear();
        reserved.clear();
        reservedByQueue.clear();
    }
}
