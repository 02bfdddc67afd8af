package io.mainstay.messaging.xa;

import io.mainstay.messaging.queue.ingress.QueueIngress;

/// What the [XaResourceManager] needs from its node.
public interface XaNode {
    int id();

    boolean isReachable(int node);

    /// Returns the ingress that reaches a raft group's leader on any node.
    QueueIngress ingress(int group);

    /// Whether a raft group will never have a replica again.
    boolean isLost(int group);

    long randomId();

    long wallMs();
}
