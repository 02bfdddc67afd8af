package io.mainstay.messaging.topology.state;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyChange.DeleteUserLimit;
import io.mainstay.messaging.api.TopologyChange.DeleteVhostLimit;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.topology.rules.TopologyLimits;

import java.util.EnumMap;

/// Applies changes of virtual host limits and user limits. The state machine enforces the queue
/// limit on declaration; connection and channel limits are enforced where those are opened.
final class LimitChangeHandler {

    private final TopologyState state;

    LimitChangeHandler(TopologyState state) {
        this.state = state;
    }

    Result<TopologyUpdate> put(PutVhostLimit request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        Long before = vhost.limits().put(request.limit(), request.most());
        return before != null && before == request.most()
                ? TopologyUpdate.UNCHANGED
                : TopologyUpdate.CHANGED;
    }

    Result<TopologyUpdate> delete(DeleteVhostLimit request) {
        VhostState vhost = state.vhost(request.vhost());
        return vhost == null || vhost.limits().remove(request.limit()) == null
                ? TopologyUpdate.UNCHANGED
                : TopologyUpdate.CHANGED;
    }

    /// Does not check that the user exists, because users belong to another domain.
    Result<TopologyUpdate> put(PutUserLimit request) {
        EnumMap<UserLimit, Long> limits = state.userLimits.get(request.user());
        if (limits == null) {
            if (state.userLimits.size() >= TopologyLimits.MAX_LIMITED_USERS) {
                return TopologyRejections.limitReached(
                        "a limit", "users with limits", TopologyLimits.MAX_LIMITED_USERS);
            }
            limits = new EnumMap<>(UserLimit.class);
            state.userLimits.put(request.user(), limits);
        }
        Long before = limits.put(request.limit(), request.most());
        return recordChange(before == null || before != request.most());
    }

    Result<TopologyUpdate> delete(DeleteUserLimit request) {
        EnumMap<UserLimit, Long> limits = state.userLimits.get(request.user());
        if (limits == null || limits.remove(request.limit()) == null) {
            return TopologyUpdate.UNCHANGED;
        }
        if (limits.isEmpty()) {
            state.userLimits.remove(request.user());
        }
        return recordChange(true);
    }

    private Result<TopologyUpdate> recordChange(boolean changed) {
        state.userLimitsChanged |= changed;
        return changed ? TopologyUpdate.CHANGED : TopologyUpdate.UNCHANGED;
    }
}
