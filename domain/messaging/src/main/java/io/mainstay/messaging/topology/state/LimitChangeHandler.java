package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.TopologyChange.DeleteUserLimit;
import io.mainstay.messaging.api.TopologyChange.DeleteVhostLimit;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Done;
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

    TopologyOutcome put(PutVhostLimit request) {
        VhostState vhost = state.vhost(request.vhost());
        if (vhost == null) {
            return TopologyRejections.vhostNotFound(request.vhost());
        }
        Long before = vhost.limits().put(request.limit(), request.most());
        return before != null && before == request.most() ? Done.UNCHANGED : Done.CHANGED;
    }

    TopologyOutcome delete(DeleteVhostLimit request) {
        VhostState vhost = state.vhost(request.vhost());
        return vhost == null || vhost.limits().remove(request.limit()) == null
                ? Done.UNCHANGED
                : Done.CHANGED;
    }

    /// Does not check that the user exists, because users belong to another domain.
    TopologyOutcome put(PutUserLimit request) {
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

    TopologyOutcome delete(DeleteUserLimit request) {
        EnumMap<UserLimit, Long> limits = state.userLimits.get(request.user());
        if (limits == null || limits.remove(request.limit()) == null) {
            return Done.UNCHANGED;
        }
        if (limits.isEmpty()) {
            state.userLimits.remove(request.user());
        }
        return recordChange(true);
    }

    private TopologyOutcome recordChange(boolean changed) {
        state.userLimitsChanged |= changed;
        return changed ? Done.CHANGED : Done.UNCHANGED;
    }
}
