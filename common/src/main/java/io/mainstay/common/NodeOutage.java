package io.mainstay.common;

/// The reason why a running node cannot serve clients that other nodes may be able to serve.
public enum NodeOutage implements NumberedEnum {
    NONE(0, "serves clients"),
    NO_MAJORITY(1, "has no links to a majority of the cluster"),
    MISSING_LINK(2, "has no link to a node that others reach"),
    TOO_SLOW(3, "is too slow"),
    REPLICA_FAULT(4, "cannot keep its replicas current"),
    /// Never sent to other nodes.
    SUPERSEDED(5, "has stopped for the promotion of a standby");

    private final int number;
    private final String description;

    NodeOutage(int number, String description) {
        this.number = number;
        this.description = description;
    }

    @Override
    public int number() {
        return number;
    }

    /// Returns the words that follow "the node".
    public String description() {
        return description;
    }

    /// Whether the node can still serve the data of the raft groups that it leads.
    public boolean allowsLeading() {
        return this != NO_MAJORITY && this != REPLICA_FAULT && this != SUPERSEDED;
    }
}
