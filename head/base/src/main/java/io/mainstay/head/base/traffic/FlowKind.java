package io.mainstay.head.base.traffic;

import io.mainstay.common.NumberedEnum;

/// The kind of traffic in a flow.
public enum FlowKind implements NumberedEnum {
    /// Messages that were routed to a queue.
    QUEUE_WRITE(1),
    QUEUE_READ(2),
    /// Messages that were routed to a delayed exchange.
    DELAYED_WRITE(3),
    TOPIC_WRITE(4),
    TOPIC_READ(5),
    /// Requests of a gateway route. The source is its id, and the target its URI.
    ROUTE(6),
    /// Branches of global transactions. The target is `scheme://authority`, or a queue address.
    BRANCH(7);

    private final int number;

    FlowKind(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Whether the flow's scope is a virtual host instead of a namespace.
    public boolean isInVhost() {
        return this == QUEUE_WRITE || this == QUEUE_READ || this == DELAYED_WRITE;
    }
}
