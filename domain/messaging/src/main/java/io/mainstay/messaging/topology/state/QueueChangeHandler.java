package io.mainstay.messaging.topology.state;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Done;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.topology.rules.EquivalenceRules;
import io.mainstay.messaging.topology.rules.QueueArgument;
import io.mainstay.messaging.topology.rules.QueueRules;
import io.mainstay.messaging.topology.rules.RabbitResourceNames;
import io.mainstay.messaging.topology.rules.TopologyLimits;

import java.util.function.Supplier;

/// Applies queue declarations and deletions to the topology state.
final class QueueChangeHandler {

    private final TopologyState state;
    private final Supplier<SlotMap> slots;

    QueueChangeHandler(TopologyState state, Supplier<SlotMap> slots) {
        this.state = state;
        this.slots = slots;
    }

    /// @param node hosts the queue if it is exclusive or non-durable
    TopologyOutcome declare(long offset, int node, DeclareQueue request) {
        int group =
                QueueRules.isDurable(request)
                        ? slots.get().groupOf(request.vhost(), request.name())
                        : GroupKind.SCRATCH.id(node);
        return declareInGroup(group, offset, request);
    }

    /// @param node hosts the only replica
    TopologyOutcome declareSingleReplica(long offset, int node, DeclareQueue request) {
        return declareInGroup(GroupKind.SINGLE.id(node), offset, request);
    }

    private TopologyOutcome declareInGroup(int group, long offset, DeclareQueue request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        QueueView current = vhost.queue(request.name());
        if (current != null) {
            Rejected rejection = EquivalenceRules.compare(current, request);
            return rejection == null ? new Done(current, false) : rejection;
        }
        if (state.queues.size() >= TopologyLimits.MAX_QUEUES) {
            String resource = RabbitResourceNames.queue(request.vhost(), request.name());
            return TopologyRejections.limitReached(resource, "queues", TopologyLimits.MAX_QUEUES);
        }
        Long max = vhost.limits().get(VhostLimit.MAX_QUEUES);
        if (max != null && max >= 0 && vhost.queues().size() >= max) {
            return TopologyRejections.vhostQueueLimitReached(request.vhost(), request.name(), max);
        }
        QueueView.Type type = QueueArgument.type(request.arguments());
        QueueView created =
                new QueueView(
                        state.newQueueId(offset),
                        group,
                        request.vhost(),
                        request.name(),
                        type == null ? QueueView.Type.CLASSIC : type,
                        QueueRules.isDurable(request),
                        request.autoDelete(),
                        request.owner(),
                        request.arguments(),
                        QueueSettings.DEFAULT,
                        "",
                        "");
        return new Done(vhost.add(created), true);
    }

    TopologyOutcome delete(DeleteQueue request) {
        VhostState vhost = state.vhost(request.vhost());
        QueueView current = vhost == null ? null : vhost.queue(request.name());
        if (vhost == null || current == null || current.id() != request.id()) {
            return Done.UNCHANGED;
        }
        vhost.remove(current);
        return Done.CHANGED;
    }

    TopologyOutcome deleteExclusiveQueues(String owner) {
        var owned = state.queues.ownedBy(owner);
        for (QueueView queue : owned) {
            VhostState vhost = state.vhosts.get(queue.vhost());
            if (vhost != null) {
                vhost.remove(queue);
                state.changedVhosts.add(queue.vhost());
            }
        }
        return owned.isEmpty() ? Done.UNCHANGED : Done.CHANGED;
    }
}
