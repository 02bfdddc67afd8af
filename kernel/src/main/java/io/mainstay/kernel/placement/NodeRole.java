package io.mainstay.kernel.placement;

import io.mainstay.common.NumberedEnum;

import java.util.Locale;

/// A kind of state for which an operator can reserve nodes.
public enum NodeRole implements NumberedEnum {
    /// Votes in `meta` and the services groups.
    SERVICES(1),

    /// Hosts Redis keys, and votes in the keyspace's group.
    KEYS(2),

    /// Hosts queues, and the initial data groups with their transactions and consumer groups.
    QUEUES(3),

    TOPICS(4),

    /// Serves clients, as every node does.
    GATEWAY(5);

    private final int number;

    NodeRole(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    public boolean hostsData() {
        return this == QUEUES || this == TOPICS;
    }

    /// Returns its name in `node.roles`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
