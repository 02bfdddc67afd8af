package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.DelayStart;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Splits a message's target queues by raft group, and encodes them for a publish command as pairs
/// of queue id and priority.
public final class PublishTargets {

    private PublishTargets() {}

    /// Queues of one group that fit in one command, with the message in the form they receive it.
    public record Part(int group, OutgoingMessage message, List<QueueView> queues) {}

    /// Returns true if one command covers all queues: they are in one group, are not too many, and
    /// none belongs to a delayed exchange.
    public static boolean isSinglePart(List<QueueView> queues) {
        if (queues.size() > QueueCommandCodec.MAX_TARGETS) {
            return false;
        }
        int group = queues.getFirst().group();
        for (int i = 0; i < queues.size(); i++) {
            QueueView queue = queues.get(i);
            if (queue.group() != group || queue.type() == QueueView.Type.DELAYED) {
                return false;
            }
        }
        return true;
    }

    /// Splits the queues by group, and further if they exceed a command's limit. Each delayed
    /// exchange gets a part of its own.
    public static List<Part> split(OutgoingMessage message, List<QueueView> queues) {
        List<Part> parts = new ArrayList<>();
        List<QueueView> others = new ArrayList<>();
        for (QueueView queue : queues) {
            if (queue.type() == QueueView.Type.DELAYED) {
                parts.add(
                        new Part(
                                queue.group(),
                                new DelayedOutgoingMessage(message),
                                List.of(queue)));
            } else {
                others.add(queue);
            }
        }
        byGroup(others)
                .forEach((group, groupQueues) -> addParts(group, message, groupQueues, parts));
        return parts;
    }

    private static void addParts(
            int group, OutgoingMessage message, List<QueueView> queues, List<Part> parts) {
        for (int from = 0; from < queues.size(); from += QueueCommandCodec.MAX_TARGETS) {
            int to = Math.min(queues.size(), from + QueueCommandCodec.MAX_TARGETS);
            parts.add(new Part(group, message, queues.subList(from, to)));
        }
    }

    /// Returns the durability at which a message is delivered and confirmed. Memory suffices if the
    /// message, or each of its queues, would not survive a restart anyway. Quorum queues and
    /// streams persist all messages.
    ///
    /// @param isSingleNode false if consumers can outlive a power failure of the queue's node. They
    ///     would ack the new messages that get the sequence numbers of lost ones
    public static Durability durability(
            OutgoingMessage message, List<QueueView> queues, boolean isSingleNode) {
        for (int i = 0; i < queues.size(); i++) {
            QueueView queue = queues.get(i);
            if (queue.durable()
                    && (!isSingleNode
                            || message.persistent()
                            || queue.type() != QueueView.Type.CLASSIC)) {
                return Durability.QUORUM_FSYNC;
            }
        }
        return Durability.LEADER_MEMORY;
    }

    /// Whether all queues [are flushed asynchronously][QueueView#isFlushedAsync].
    public static boolean areFlushedAsync(List<QueueView> queues) {
        for (int i = 0; i < queues.size(); i++) {
            if (!queues.get(i).isFlushedAsync()) {
                return false;
            }
        }
        return true;
    }

    /// @param delayStartMs supplies the [DelayStart] for a delayed exchange
    public static long[] of(List<QueueView> queues, int priority, LongSupplier delayStartMs) {
        long[] targets = new long[2 * queues.size()];
        for (int i = 0; i < queues.size(); i++) {
            targets[2 * i] = queues.get(i).id();
            targets[2 * i + 1] = effectivePriority(queues.get(i), priority);
        }
        return queues.getFirst().type() == QueueView.Type.DELAYED
                ? DelayStart.append(targets, delayStartMs.getAsLong())
                : targets;
    }

    private static TreeMap<Integer, List<QueueView>> byGroup(List<QueueView> queues) {
        TreeMap<Integer, List<QueueView>> groups = new TreeMap<>();
        for (QueueView queue : queues) {
            groups.computeIfAbsent(queue.group(), group -> new ArrayList<>()).add(queue);
        }
        return groups;
    }

    /// Caps the priority at the queue's maximum.
    private static int effectivePriority(QueueView queue, int priority) {
        return Math.min(priority, queue.settings().maxPriority());
    }
}
