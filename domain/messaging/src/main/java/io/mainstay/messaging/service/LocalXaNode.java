package io.mainstay.messaging.service;

import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.xa.XaNode;
import io.mainstay.platform.Platform;

import java.util.function.IntPredicate;

/// Connects the XA resource manager to this node.
record LocalXaNode(int id, IntPredicate reachable, QueueGroupRouter router, Platform platform)
        implements XaNode {
    @Override
    public boolean isReachable(int node) {
        return reachable.test(node);
    }

    @Override
    public QueueIngress ingress(int group) {
        return router.ingress(group);
    }

    @Override
    public boolean isLost(int group) {
        return router.isLost(group);
    }

    @Override
    public long randomId() {
        return platform.random().nextLong();
    }

    @Override
    public long wallMs() {
        return platform.clock().wallMs();
    }
}
