package io.mainstay.kernel.group;

/// Identifies a raft group.
public record GroupInfo(int id, GroupKind kind) {

    public static GroupInfo of(int id) {
        return new GroupInfo(id, GroupKind.of(id));
    }

    public boolean isMeta() {
        return kind == GroupKind.META;
    }

    public boolean isData() {
        return kind == GroupKind.DATA;
    }

    public boolean isPlaced() {
        return kind.isPlaced();
    }

    /// The name that users see: `meta`, the number of a data group, or `services 1` and up. The
    /// group for a node's non-durable queues is `memory` (`memory 2` on the second node), and the
    /// one for its durable single-replica queues is `single`.
    public String name() {
        int number = kind.number(id);
        return switch (kind) {
            case META -> "meta";
            case KEYSPACE -> "keyspace";
            case REGISTRY -> "registry " + number;
            case KEYS -> "keys " + number;
            case DATA -> Integer.toString(number);
            case SERVICES -> "services " + number;
            case SCRATCH -> number == 1 ? "memory" : "memory " + number;
            case SINGLE -> number == 1 ? "single" : "single " + number;
        };
    }
}
