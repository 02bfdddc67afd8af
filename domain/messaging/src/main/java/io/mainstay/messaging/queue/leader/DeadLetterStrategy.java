package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;

/// What happens to a dead letter that no queue takes at once.
enum DeadLetterStrategy {
    /// A full target parks it, and it is dropped without a route.
    DEFAULT,
    /// It is dropped in both cases.
    AT_MOST_ONCE,
    /// A full target parks it, and its own queue keeps it until it has a route.
    AT_LEAST_ONCE;

    static DeadLetterStrategy of(QueueView source, TopologyView topology) {
        if (source.type() != QueueView.Type.QUORUM) {
            return DEFAULT;
        }
        Object strategy = source.arguments().get("x-dead-letter-strategy");
        if (strategy == null
                && !source.policy().isEmpty()
                && topology.vhost(source.vhost()) instanceof VhostView vhost) {
            for (PolicyView policy : vhost.policies()) {
                if (!policy.operator() && policy.name().equals(source.policy())) {
                    strategy = policy.definition().get("dead-letter-strategy");
                }
            }
        }
        if ("at-most-once".equals(strategy)) {
            return AT_MOST_ONCE;
        }
        return "at-least-once".equals(strategy) ? AT_LEAST_ONCE : DEFAULT;
    }
}
