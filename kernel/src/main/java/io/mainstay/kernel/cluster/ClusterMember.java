package io.mainstay.kernel.cluster;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.placement.NodeRoles;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A node of the cluster. Immutable.
///
/// @param node the raft id, from 1 up and never reused; 0 until one is assigned
/// @param name the name that the operator configured (`node.id`)
/// @param directory the id of the data directory; a node with an emptied directory is a different
///     member
/// @param address the `host:port` at which the other nodes reach it
/// @param clients the [#listeners], plus the operator flags defined below
/// @param zone the failure zone; empty if none is configured
/// @param release the user-visible version that it runs
/// @param level the highest format level that it reads
@Encoded
public record ClusterMember(
        int node,
        String name,
        String directory,
        String address,
        SortedMap<String, String> clients,
        String zone,
        String release,
        int level) {

    public static final FieldCodec<ClusterMember> CODEC = FieldCodec.of(ClusterMember.class);

    /// The max total size of a member's strings, in UTF-8 bytes.
    public static final int MAX_BYTES = 8 << 10;

    public ClusterMember {
        clients = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(clients));
    }

    /// The key in `clients` that marks a node as drained until it restarts. Flags are stored among
    /// the listeners because earlier releases read and preserve that map.
    private static final String DRAINED_KEY = "drained";

    /// The prefix of the [#DRAINED_KEY] value of a leaving node, followed by
    /// [#requiredRemainingNodes]. This flag survives a restart.
    private static final String LEAVING_PREFIX = "leaving ";

    /// Follows that number if data that only this node holds may be lost.
    private static final String LOSING_SUFFIX = " losing";

    /// The key in `clients` for the comma-separated ids of the raft groups that the node should
    /// lead.
    private static final String LEADS_KEY = "leads";

    /// The key in `clients` for the [ReplicaPreference], in lower case.
    private static final String REPLICAS_KEY = "copies";

    /// The key in `clients` for the node's max heap in bytes, from format level 6.
    private static final String HEAP_KEY = "heap";

    /// The key in `clients` for the bytes of stored state that fit the node's heap, from format level 7.
    private static final String CAPACITY_KEY = "capacity";

    /// The keys in `clients` for the [NodeRoles] of a reserved node, from format level 6.
    private static final String ROLES_KEY = "roles";

    private static final String NAMESPACE_KEY = "namespace";

    /// The key in `clients` for the [#pendingPart], from format level 6. The node's start clears it.
    private static final String PART_KEY = "restore-part";

    /// The operator's choice of whether a node hosts data replicas.
    public enum ReplicaPreference {
        /// No preference: the first nodes host them, or the nodes that replace those.
        AS_USUAL,
        /// The node is preferred when too few nodes host them.
        WANTED,
        /// Other nodes should host them.
        ELSEWHERE
    }

    public ReplicaPreference replicaPreference() {
        String stored = clients.getOrDefault(REPLICAS_KEY, "");
        return Arrays.stream(ReplicaPreference.values())
                .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(stored))
                .findFirst()
                .orElse(ReplicaPreference.AS_USUAL);
    }

    ClusterMember with(ReplicaPreference preference) {
        return with(
                REPLICAS_KEY,
                preference == ReplicaPreference.AS_USUAL
                        ? null
                        : preference.name().toLowerCase(Locale.ROOT));
    }

    /// Returns the max heap with which the node last started; 0 if it has not reported one.
    public long heapBytes() {
        return Long.parseLong(clients.getOrDefault(HEAP_KEY, "0"));
    }

    ClusterMember withHeapBytes(long bytes) {
        return with(HEAP_KEY, bytes == 0 ? null : Long.toString(bytes));
    }

    /// Returns the stored state that fits the node's heap; 0 if it has not reported that.
    long capacityBytes() {
        return Long.parseLong(clients.getOrDefault(CAPACITY_KEY, "0"));
    }

    ClusterMember withCapacityBytes(long bytes) {
        return with(CAPACITY_KEY, bytes == 0 ? null : Long.toString(bytes));
    }

    public NodeRoles roles() {
        return clients.get(ROLES_KEY) instanceof String labels
                ? NodeRoles.of(
                        List.of(labels.split(",", -1)), clients.getOrDefault(NAMESPACE_KEY, ""))
                : NodeRoles.ALL;
    }

    public ClusterMember withRoles(NodeRoles roles) {
        return with(
                        ROLES_KEY,
                        roles.equals(NodeRoles.ALL) ? null : String.join(",", roles.labels()))
                .with(NAMESPACE_KEY, roles.namespace().isEmpty() ? null : roles.namespace());
    }

    /// See [PendingParts].
    Optional<RestorePart> pendingPart() {
        return Optional.ofNullable(clients.get(PART_KEY)).map(RestorePart::parse);
    }

    ClusterMember withPendingPart(RestorePart part) {
        return with(PART_KEY, part.format());
    }

    /// Whether the node should lead nothing, because it will be stopped or replaced.
    public boolean isDrained() {
        return clients.containsKey(DRAINED_KEY);
    }

    /// Whether the node is being replaced. It keeps its votes and replicas until other nodes have
    /// taken them over.
    public boolean isLeaving() {
        return clients.getOrDefault(DRAINED_KEY, "").startsWith(LEAVING_PREFIX);
    }

    /// Returns how many nodes must remain before a [leaving][#isLeaving] node can be removed; 0 if
    /// it is not leaving.
    public int requiredRemainingNodes() {
        String stored = clients.getOrDefault(DRAINED_KEY, "");
        return isLeaving()
                ? Integer.parseInt(
                        stored.substring(LEAVING_PREFIX.length()).replace(LOSING_SUFFIX, ""))
                : 0;
    }

    /// Whether a leaving node may be removed although it holds the only replica of some data.
    public boolean allowsDataLoss() {
        return isLeaving() && clients.getOrDefault(DRAINED_KEY, "").endsWith(LOSING_SUFFIX);
    }

    /// Returns the raft groups that the operator assigned to this node to lead. Empty if leaders
    /// are assigned round-robin.
    public Set<Integer> preferredLeaderGroups() {
        String ids = clients.getOrDefault(LEADS_KEY, "");
        return ids.isEmpty()
                ? Set.of()
                : Arrays.stream(ids.split(","))
                        .map(Integer::valueOf)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns the addresses of the client listeners, without the flags.
    public SortedMap<String, String> listeners() {
        TreeMap<String, String> listeners = new TreeMap<>(clients);
        listeners.remove(DRAINED_KEY);
        listeners.remove(LEADS_KEY);
        listeners.remove(REPLICAS_KEY);
        listeners.remove(HEAP_KEY);
        listeners.remove(CAPACITY_KEY);
        listeners.remove(PART_KEY);
        listeners.remove(ROLES_KEY);
        listeners.remove(NAMESPACE_KEY);
        return listeners;
    }

    /// Replaces the listeners, and keeps all flags.
    ClusterMember withListeners(SortedMap<String, String> listeners) {
        TreeMap<String, String> all = new TreeMap<>(clients);
        all.keySet().removeAll(listeners().keySet());
        all.putAll(listeners);
        return new ClusterMember(node, name, directory, address, all, zone, release, level);
    }

    /// Sets or clears the drained flag. A leaving node stays drained.
    ClusterMember withDrained(boolean drained) {
        return isLeaving() ? this : with(DRAINED_KEY, drained ? "" : null);
    }

    /// @param others see [#requiredRemainingNodes]; 0 cancels the replacement
    public ClusterMember withLeaving(int others, boolean losingData) {
        return with(
                DRAINED_KEY,
                others == 0 ? null : LEAVING_PREFIX + others + (losingData ? LOSING_SUFFIX : ""));
    }

    ClusterMember withPreferredLeaderGroups(Set<Integer> groups) {
        return with(
                LEADS_KEY,
                groups.isEmpty()
                        ? null
                        : groups.stream()
                                .sorted()
                                .map(String::valueOf)
                                .collect(Collectors.joining(",")));
    }

    private ClusterMember with(String key, @Nullable String value) {
        TreeMap<String, String> all = new TreeMap<>(clients);
        all.remove(key);
        if (value != null) {
            all.put(key, value);
        }
        return new ClusterMember(node, name, directory, address, all, zone, release, level);
    }

    /// Returns the new listeners, plus the flags that survive a restart.
    SortedMap<String, String> clientsAfterRestart(SortedMap<String, String> listeners) {
        TreeMap<String, String> all = new TreeMap<>(listeners);
        for (String key : List.of(DRAINED_KEY, LEADS_KEY, REPLICAS_KEY)) {
            String value = clients.getOrDefault(key, "");
            if (!value.isEmpty()) {
                all.put(key, value);
            }
        }
        return all;
    }

    /// Returns a copy with the id that the cluster assigned.
    ClusterMember withId(int id) {
        return new ClusterMember(id, name, directory, address, clients, zone, release, level);
    }
}
