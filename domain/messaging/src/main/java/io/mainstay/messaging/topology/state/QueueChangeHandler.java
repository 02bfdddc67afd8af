package io.mainstay.messaging.topology.state;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclarePlacedQueue;
import io.mainstay.messaging.topology.rules.ColocationArgument;
import io.mainstay.messaging.topology.rules.EquivalenceRules;
import io.mainstay.messaging.topology.rules.QueueArgument;
import io.mainstay.messaging.topology.rules.QueueRules;
import io.mainstay.messaging.topology.rules.RabbitResourceNames;
import io.mainstay.messaging.topology.rules.TopologyLimits;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Applies queue declarations and deletions to the topology state.
final class QueueChangeHandler {

    /// Exceeds the number of queues in any group.
    private static final long AVOIDED_LOAD = 1L << 32;

    private final TopologyState state;
    private final Supplier<SlotMap> slots;
    private final Supplier<DataGroups> dataGroups;

    QueueChangeHandler(
            TopologyState state, Supplier<SlotMap> slots, Supplier<DataGroups> dataGroups) {
        this.dataGroups = dataGroups;
        this.state = state;
        this.slots = slots;
    }

    /// @param node hosts the queue if it is exclusive or non-durable
    Result<TopologyUpdate> declare(long offset, int node, DeclareQueue request) {
        int group =
                QueueRules.isDurable(request)
                        ? slots.get().groupOf(request.vhost(), request.name())
                        : GroupKind.SCRATCH.id(node);
        return declareInGroup(group, offset, request);
    }

    /// @param node hosts the only replica
    Result<TopologyUpdate> declareSingleReplica(long offset, int node, DeclareQueue request) {
        return declareInGroup(GroupKind.SINGLE.id(node), offset, request);
    }

    Result<TopologyUpdate> declarePlaced(long offset, DeclarePlacedQueue command) {
        DeclareQueue request = command.queue();
        VhostState vhost = state.vhost(request.vhost());
        QueueView current = vhost == null ? null : vhost.queue(request.name());
        if (current != null) {
            return Objects.equals(
                            ColocationArgument.partnerOf(current.arguments()),
                            ColocationArgument.partnerOf(request.arguments()))
                    ? declareInGroup(current.group(), offset, request)
                    : ColocationArgument.reject(request, "the queue exists with a different value");
        }
        DataGroups groups = dataGroups.get();
        int factor = groups.effectiveQueueFactor(command.factor());
        List<QueueView> partners = vhost == null ? List.of() : partnersOf(vhost, request);
        if (!partners.isEmpty()) {
            return declareColocated(partners, factor, offset, request);
        }
        NodePool pool =
                groups.poolFor(
                        factor,
                        new NodePool(NodeRole.QUEUES, NamespaceName.ofVhost(request.vhost())));
        if (ColocationArgument.isJms(request.arguments())
                && jmsGroup(request.vhost(), factor, pool) instanceof DataGroup group) {
            return declareInGroup(group.id(), offset, request);
        }
        if (groups.initialCount() == 1
                && pool.equals(NodePool.GENERAL)
                && factor == DataGroups.DEFAULT_FACTOR) {
            // With groups.data=1, release 0.2.0 made every transaction over such queues atomic.
            return declareInGroup(GroupKind.DATA.id(1), offset, request);
        }
        Set<Integer> avoided = Set.copyOf(command.avoidedGroups());
        IntToLongFunction load =
                group -> state.queues.countIn(group) + (avoided.contains(group) ? AVOIDED_LOAD : 0);
        List<Integer> chosen =
                groups.choose(
                        factor, pool, 1, load, SlotMap.slotOf(request.vhost(), request.name()));
        return chosen.isEmpty()
                ? new Rejected<>(
                        MessagingError.UNAVAILABLE,
                        "no raft group has the replication factor %d yet; retry".formatted(factor))
                : declareInGroup(chosen.getFirst(), offset, request);
    }

    /// Returns the group of the virtual host's JMS queues with this factor. The first one joins the scheduled messages, whose group the slot map fixes.
    private @Nullable DataGroup jmsGroup(String vhost, int factor, NodePool pool) {
        return Stream.concat(
                        state.queues.allColocatedWith(vhost, QueueView.JMS_COLOCATION).stream()
                                .map(QueueView::group),
                        Stream.of(slots.get().groupOf(vhost, ScheduledDelivery.EXCHANGE)))
                .filter(id -> dataGroups.get().poolOf(id).equals(pool))
                .map(dataGroups.get()::find)
                .filter(group -> group != null && group.isActive() && group.factor() == factor)
                .findFirst()
                .orElse(null);
    }

    /// Returns the queues whose raft group a new one must share.
    private List<QueueView> partnersOf(VhostState vhost, DeclareQueue request) {
        String named =
                Objects.requireNonNullElse(
                        ColocationArgument.partnerOf(request.arguments()), request.name());
        return Stream.of(
                        vhost.queue(named),
                        state.queues.findColocatedWith(vhost.name(), named),
                        state.queues.findColocatedWith(vhost.name(), request.name()))
                .filter(Objects::nonNull)
                .toList();
    }

    private Result<TopologyUpdate> declareColocated(
            List<QueueView> partners, int factor, long offset, DeclareQueue request) {
        QueueView first = partners.getFirst();
        for (QueueView partner : partners) {
            DataGroup group = dataGroups.get().find(partner.group());
            if (group == null
                    || !group.isActive()
                    || group.factor() != factor
                    || partner.topic() != null) {
                return ColocationArgument.reject(
                        request,
                        "queue '%s' is not stored in a data group with the replication factor %d"
                                .formatted(partner.name(), factor));
            }
            if (partner.group() != first.group()) {
                return ColocationArgument.reject(
                        request,
                        "queues '%s' and '%s' are in different raft groups"
                                .formatted(first.name(), partner.name()));
            }
        }
        return declareInGroup(first.group(), offset, request);
    }

    private Result<TopologyUpdate> declareInGroup(int group, long offset, DeclareQueue request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        QueueView current = vhost.queue(request.name());
        if (current != null) {
            Rejected<TopologyUpdate> rejection = EquivalenceRules.compare(current, request);
            return rejection == null
                    ? new Result.Applied<>(new TopologyUpdate(current, false))
                    : rejection;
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
        return new Result.Applied<>(new TopologyUpdate(vhost.add(created), true));
    }

    Result<TopologyUpdate> renameGroup(int from, int to) {
        for (VhostState vhost : state.vhosts.values()) {
            for (QueueView queue : vhost.queues().values()) {
                if (queue.group() == from) {
                    state.queues.remove(queue);
                    vhost.replace(queue, queue.withGroup(to));
                    state.changedVhosts.add(vhost.name());
                }
            }
        }
        return TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> delete(DeleteQueue request) {
        VhostState vhost = state.vhost(request.vhost());
        QueueView current = vhost == null ? null : vhost.queue(request.name());
        if (vhost == null || current == null || current.id() != request.id()) {
            return TopologyUpdate.UNCHANGED;
        }
        vhost.remove(current);
        return TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> deleteExclusiveQueues(String owner) {
        var owned = state.queues.ownedBy(owner);
        for (QueueView queue : owned) {
            VhostState vhost = state.vhosts.get(queue.vhost());
            if (vhost != null) {
                vhost.remove(queue);
                state.changedVhosts.add(queue.vhost());
            }
        }
        return owned.isEmpty() ? TopologyUpdate.UNCHANGED : TopologyUpdate.CHANGED;
    }
}
