package io.mainstay.keyspace.placement;

import io.mainstay.keyspace.api.KeyspaceStats.DatabaseStats;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.state.DatabaseId;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// The memory of all groups and nodes. The groups on a node share its limit. Immutable.
///
/// A part of a namespace counts only at the epoch in the directory, so that a move does not count keys twice.
public final class ClusterUsage {
    private record Size(long bytes, long evictableBytes) {
        static final Size ZERO = new Size(0, 0);

        Size plus(Size other) {
            return new Size(bytes + other.bytes, evictableBytes + other.evictableBytes);
        }
    }

    /// A source's part of a moving namespace. It does not limit the target, which is about to hold it too.
    private record Transfer(int source, int target) {}

    private final int home;
    private final Map<Integer, Size> sizes = new TreeMap<>();
    private final Map<Transfer, Size> transfers = new HashMap<>();
    private final Map<Integer, Set<Integer>> groupsByNode = new TreeMap<>();
    private final Map<DatabaseId, DatabaseStats> databases = new TreeMap<>();
    private boolean isComplete = true;

    public ClusterUsage(
            Map<Integer, GroupUsage> byGroup,
            Function<String, NamespacePlacement> placements,
            KeyGroups groups) {
        home = groups.home();
        byGroup.forEach(
                (group, usage) -> {
                    usage.parts()
                            .forEach(
                                    (namespace, part) ->
                                            add(group, placements.apply(namespace), part));
                    for (int node : groups.nodesOf(group)) {
                        groupsByNode
                                .computeIfAbsent(node, _ -> new TreeSet<>(Set.of(home)))
                                .add(group);
                    }
                });
    }

    private void add(int group, NamespacePlacement placement, GroupUsage.Part part) {
        NamespacePlacement.Shard shard = placement.shardIn(group);
        if (shard == null) {
            return;
        }
        part.databases()
                .forEach(
                        each ->
                                databases.merge(
                                        new DatabaseId(each.namespace(), each.number()),
                                        each,
                                        ClusterUsage::sum));
        if (shard.epoch() != part.epoch()) {
            isComplete = false;
            return;
        }
        Size size = new Size(part.bytes(), part.evictableBytes());
        sizes.merge(group, size, Size::plus);
        if (placement.move() instanceof NamespacePlacement.Move move && move.source() == group) {
            transfers.merge(new Transfer(group, move.target()), size, Size::plus);
        }
    }

    private static DatabaseStats sum(DatabaseStats one, DatabaseStats other) {
        return new DatabaseStats(
                one.namespace(),
                one.number(),
                one.keys() + other.keys(),
                one.expires() + other.expires(),
                one.bytes() + other.bytes(),
                one.policy());
    }

    /// Whether no group was in the middle of a handover.
    public boolean isComplete() {
        return isComplete;
    }

    public List<DatabaseStats> databases() {
        return List.copyOf(databases.values());
    }

    private Size sizeOf(int group) {
        return sizes.getOrDefault(group, Size.ZERO);
    }

    long bytesOf(int group) {
        return sizeOf(group).bytes;
    }

    public long evictableBytesOf(int group) {
        return sizeOf(group).evictableBytes;
    }

    private long unevictableBytesOf(int group) {
        return bytesOf(group) - evictableBytesOf(group);
    }

    public long fullestNodeBytes() {
        return Math.max(bytesOf(home), maxOverNodes(this::bytesOf));
    }

    public long fullestNodeUnevictableBytes() {
        return Math.max(unevictableBytesOf(home), maxOverNodes(this::unevictableBytesOf));
    }

    /// Returns the memory that other groups take from a group's limit, on the fullest of its nodes.
    ///
    /// Their evictable keys count only up to the size of its own, so the group with the most evicts first.
    /// They also count only up to their fair share, so groups that evict at once do not each free the whole excess.
    public long bytesBeside(int group, long limitBytes) {
        long max = 0;
        for (Set<Integer> hosted : groupsByNode.values()) {
            if (hosted.contains(group)) {
                long maxEvictable =
                        Math.min(evictableBytesOf(group), fairShareOf(hosted, limitBytes));
                max =
                        Math.max(
                                max,
                                hosted.stream()
                                        .filter(other -> other != group)
                                        .mapToLong(
                                                other -> countedBytes(other, group, maxEvictable))
                                        .sum());
            }
        }
        return max;
    }

    /// Returns the highest number of other groups with slots on one of a group's nodes.
    public long groupsBeside(int group) {
        return groupsByNode.values().stream()
                .filter(hosted -> hosted.contains(group))
                .mapToLong(
                        hosted ->
                                hosted.stream()
                                        .filter(other -> other != group && sizes.containsKey(other))
                                        .count())
                .max()
                .orElse(0);
    }

    private long countedBytes(int other, int group, long maxEvictable) {
        Size arriving = transfers.getOrDefault(new Transfer(other, group), Size.ZERO);
        long evictable = evictableBytesOf(other) - arriving.evictableBytes;
        return bytesOf(other) - arriving.bytes - Math.max(0, evictable - maxEvictable);
    }

    /// Returns the evictable bytes that each group of a node may keep under max-min fairness.
    private long fairShareOf(Set<Integer> hosted, long limitBytes) {
        long free =
                Math.max(0, limitBytes - hosted.stream().mapToLong(this::unevictableBytesOf).sum());
        int remaining = hosted.size();
        for (long bytes : hosted.stream().mapToLong(this::evictableBytesOf).sorted().toArray()) {
            if (bytes > free / remaining) {
                return free / remaining;
            }
            free -= bytes;
            remaining--;
        }
        return Long.MAX_VALUE;
    }

    /// Whether the nodes that gain keys in a move have room for them.
    boolean hasRoom(int source, int target, long unevictableBytes, long limitBytes) {
        return groupsByNode.values().stream()
                .filter(hosted -> hosted.contains(target) && !hosted.contains(source))
                .allMatch(
                        hosted ->
                                hosted.stream().mapToLong(this::unevictableBytesOf).sum()
                                                + unevictableBytes
                                        <= limitBytes);
    }

    private long maxOverNodes(ToLongFunction<Integer> bytesOfGroup) {
        return groupsByNode.values().stream()
                .mapToLong(hosted -> hosted.stream().mapToLong(bytesOfGroup).sum())
                .max()
                .orElse(0);
    }
}
