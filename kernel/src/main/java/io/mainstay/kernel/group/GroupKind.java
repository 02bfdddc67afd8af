package io.mainstay.kernel.group;

import io.mainstay.common.Check;

import java.util.Arrays;

/// What a raft group is for. What must be whole on every node and what must not cannot share a log.
///
/// Each kind has a range of ids, which are on disk: `first` to `last`, with room for more kinds between them.
public enum GroupKind {
    /// Members of the cluster, placement, users, the topology of messaging: one group, with a member on every node.
    META(0, 0),
    /// What queues and streams hold: bytes that grow with the load, with replicas on some nodes.
    QUEUES(1, 9_999),
    /// The registry: small state that many read, with a member on every node.
    SERVICES(10_001, 19_999),
    /// What lives with its node: exclusive and non-durable queues. One group for each node, whose only voter it is.
    SCRATCH(20_001, 29_999),
    /// Durable queues that are to have one copy. One group for each node, whose only voter it is.
    SINGLE(30_001, 39_999);

    private final int first;
    private final int last;

    GroupKind(int first, int last) {
        this.first = first;
        this.last = last;
    }

    /// The id of a group of this kind.
    ///
    /// @param number from 1 on; of a group that lies on one node its raft id
    public int id(int number) {
        Check.that(number >= 1 && number <= size(), "invalid %s group number %d", this, number);
        return first + number - 1;
    }

    /// How many groups there can be.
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

    /// Whether its groups lie on one node each, and no other ever has them.
    public boolean isNodeLocal() {
        return this == SCRATCH || this == SINGLE;
    }

    /// The raft id of the node on which a group of such a kind lies, or -1 if others may have it.
    public static int ownerNode(int id) {
        GroupKind kind = of(id);
        return kind.isNodeLocal() ? kind.number(id) : -1;
    }

    public boolean has(int id) {
        return id >= first && id <= last;
    }

    /// The number of a group among those of its kind, from 1 on.
    public int number(int id) {
        return id - first + 1;
    }
}
