package io.mainstay.messaging.topology.state;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeletePolicy;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.topology.rules.TopologyLimits;
import io.mainstay.messaging.topology.view.RoutedExchange;

/// Applies changes of virtual hosts and their policies, and the cleanup of all virtual hosts when a
/// node starts.
final class VhostChangeHandler {

    private final TopologyState state;

    VhostChangeHandler(TopologyState state) {
        this.state = state;
    }

    Result<TopologyUpdate> put(long offset, PutVhost request) {
        VhostState vhost = state.vhost(request.name());
        if (vhost == null) {
            if (state.vhosts.size() >= TopologyLimits.MAX_VHOSTS) {
                return TopologyRejections.limitReached(
                        "a vhost", "vhosts", TopologyLimits.MAX_VHOSTS);
            }
            state.addVhost(request.name(), request.profile(), offset);
            return TopologyUpdate.CHANGED;
        }
        if (vhost.profile().equals(request.profile())) {
            return TopologyUpdate.UNCHANGED;
        }
        vhost.profile(request.profile());
        return TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> delete(DeleteVhost request) {
        VhostState vhost = state.vhosts.remove(request.name());
        if (vhost == null) {
            return TopologyUpdate.UNCHANGED;
        }
        vhost.queues().values().forEach(state.queues::remove);
        boolean permissionsRemoved =
                state.permissions.keySet().removeIf(key -> key.vhost().equals(request.name()));
        boolean topicPermissionsRemoved =
                state.topicPermissions.keySet().removeIf(key -> key.vhost().equals(request.name()));
        state.permissionsChanged |= permissionsRemoved || topicPermissionsRemoved;
        return TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> put(PutPolicy request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        PolicyView policy =
                new PolicyView(
                        request.vhost(),
                        request.name(),
                        request.pattern(),
                        request.applyTo(),
                        request.priority(),
                        request.definition(),
                        request.operator());
        PolicyView before = vhost.policies().find(request.name(), request.operator());
        if (policy.equals(before)) {
            return TopologyUpdate.UNCHANGED;
        }
        if (before == null
                && vhost.policies().count(request.operator()) >= TopologyLimits.MAX_POLICIES) {
            return TopologyRejections.limitReached(
                    "a policy", "policies", TopologyLimits.MAX_POLICIES);
        }
        vhost.policies().put(policy);
        vhost.applyPolicies();
        return TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> delete(DeletePolicy request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null || vhost.policies().find(request.name(), request.operator()) == null) {
            return TopologyUpdate.UNCHANGED;
        }
        vhost.policies().remove(request.name(), request.operator());
        vhost.applyPolicies();
        return TopologyUpdate.CHANGED;
    }

    /// Deletes the resources that do not survive a restart: exclusive and non-durable ones.
    Result<TopologyUpdate> boot(int node, boolean alone) {
        boolean changed = false;
        for (VhostState vhost : state.vhosts.values()) {
            boolean vhostChanged = false;
            for (QueueView queue : vhost.queues().values()) {
                if ((!queue.durable() || queue.isExclusive()) && !isOnAnotherNode(queue, node)) {
                    vhost.remove(queue);
                    vhostChanged = true;
                }
            }
            for (RoutedExchange exchange : vhost.exchanges().values()) {
                ExchangeView current = vhost.exchange(exchange.view().name());
                if (alone && current != null && !current.durable()) {
                    vhost.remove(current);
                    vhostChanged = true;
                }
            }
            if (vhostChanged) {
                state.changedVhosts.add(vhost.name());
            }
            changed |= vhostChanged;
        }
        return changed ? TopologyUpdate.CHANGED : TopologyUpdate.UNCHANGED;
    }

    /// Whether an exclusive or non-durable queue is hosted on another node. Earlier single-node
    /// releases stored such queues in the same raft groups as other queues.
    private static boolean isOnAnotherNode(QueueView queue, int node) {
        return GroupKind.SCRATCH.has(queue.group()) && queue.group() != GroupKind.SCRATCH.id(node);
    }
}
