package io.mainstay.kernel.group;

import io.mainstay.common.Check;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// The purpose of a raft group. State that every node needs cannot share a log with state that only
/// some nodes hold.
///
/// Each kind has a range of ids, `first` to `last`. The ids are stored on disk; the gaps between
/// ranges are for future kinds.
public enum GroupKind {
    /// Cluster members, placement, users and the messaging topology. One group, with a replica on
    /// every node.
    META(0, 0),
    /// Queues, streams, topics and transactions, which grow with the load. Replicated on
    /// some nodes.
    DATA(1, 9_999),
    /// The service registry: small, read-heavy state with a replica on every node.
    SERVICES(10_001, 19_999),
    /// Exclusive and non-durable queues, which do not outlive their node. One group per node, which
    /// is its sole voter.
    SCRATCH(20_001, 29_999),
    /// Durable queues with a single replica. One group per node, which is its sole voter.
    SINGLE(30_001, 39_999),

    /// The keys of the Redis protocol. One group, created on first use, with a replica on every node.
    KEYSPACE(40_001, 40_001),
    /// A shard of the service registry in a large cluster. Placed like a data group.
    REGISTRY(41_001, 50_999),
    /// A shard of the Redis keys. Placed like a data group.
    KEYS(51_001, 60_999);

    private final int first;
    private final int last;

    GroupKind(int first, int last) {
        this.first = first;
        this.last = last;
    }

    /// Returns the id of a group of this kind.
    ///
    /// @param number the group's number, starting at 1; for a node-local group, the node's raft id
    public int id(int number) {
        Check.that(number >= 1 && number <= size(), "invalid %s group number %d", this, number);
        return first + number - 1;
    }

    /// Returns the ids of the first `count` groups of this kind.
    public List<Integer> ids(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(this::id).toList();
    }

    /// Returns the max number of groups of this kind.
    public int size() {
        return last - first + 1;
    }

    /// @throws IllegalStateException if no kind has such an id
    public static GroupKind of(int id) {
        for (GroupKind kind : values()) {
            if (kind.has(id)) {
                return kind;
            }
        }
        throw new IllegalStateException("no kind of raft group has the id " + id);
    }

    /// Whether some kind has such an id.
    public static boolean isKnown(int id) {
        return Arrays.stream(values()).anyMatch(kind -> kind.has(id));
    }

    /// Whether the placement controller chooses the nodes of each group. These kinds share one
    /// sequence of numbers.
    public boolean isPlaced() {
        return this == DATA || this == REGISTRY || this == KEYS;
    }

    public static boolean isPlacedGroup(int id) {
        return DATA.has(id) || REGISTRY.has(id) || KEYS.has(id);
    }

    /// Whether groups of this kind store queues or topics.
    public boolean holdsMessages() {
        return this == DATA || isNodeLocal();
    }

    /// Whether a group holds Redis keys, and so runs users' scripts.
    public static boolean holdsKeys(int id) {
        return KEYSPACE.has(id) || KEYS.has(id);
    }

    /// Whether each group of this kind is hosted on one node and never replicated.
    public boolean isNodeLocal() {
        return this == SCRATCH || this == SINGLE;
    }

    /// Returns the raft id of the node that hosts a node-local group, or -1 for any other group.
    public static int ownerNode(int id) {
        GroupKind kind = of(id);
        return kind.isNodeLocal() ? kind.number(id) : -1;
    }

    public boolean has(int id) {
        return id >= first && id <= last;
    }

    /// Returns the number of a group within its kind, starting at 1.
    public int number(int id) {
        return id - first + 1;
    }
}
