package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A node of the cluster. Immutable.
///
/// @param node its raft id, 1 and up, never given to another node; 0 while it has none
/// @param name as its people named it (`node.id`)
/// @param directory id of its data directory: an emptied one is another member
/// @param address `host:port` at which the other nodes reach it
/// @param clients see [#listeners]
/// @param zone what fails together with it; empty if nobody said
/// @param release that it runs, as users know it
/// @param level the highest format level that it reads
public record ClusterMember(
        int node,
        String name,
        String directory,
        String address,
        SortedMap<String, String> clients,
        String zone,
        String release,
        int level) {

    /// Of all texts of a member together, in UTF-8.
    public static final int MAX_BYTES = 8 << 10;

    public ClusterMember {
        clients = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(clients));
    }

    /// Among the names of heads, where earlier releases read it and pass it on: the node is to lead nothing. A start ends that.
    private static final String DRAINED_KEY = "drained";

    /// As the value of that one: the node goes when this many others are there, and a start does
    /// not change it. See [#requiredRemainingNodes].
    private static final String LEAVING_PREFIX = "leaving ";

    /// Behind the number: what only this node has may be lost.
    private static final String LOSING_SUFFIX = " losing";

    /// Likewise: ids of the raft groups that the node is to lead, with commas between them.
    private static final String LEADS_KEY = "leads";

    /// Likewise: [ReplicaPreference], in lower case.
    private static final String REPLICAS_KEY = "copies";

    /// Whether people asked for copies of queues on a node.
    public enum ReplicaPreference {
        /// Nobody did: the first nodes have them, or who takes the place of one.
        AS_USUAL,
        /// It takes them before others do when too few have them.
        WANTED,
        /// Others are to have them.
        ELSEWHERE
    }

    /// See [ReplicaPreference].
    public ReplicaPreference replicaPreference() {
        String stored = clients.getOrDefault(REPLICAS_KEY, "");
        return Arrays.stream(ReplicaPreference.values())
                .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(stored))
                .findFirst()
                .orElse(ReplicaPreference.AS_USUAL);
    }

    ClusterMember with(ReplicaPreference preference) {
        return with(REPLICAS_KEY, preference == ReplicaPreference.AS_USUAL ? null : preference.name().toLowerCase(Locale.ROOT));
    }

    /// Whether it is to lead nothing, since it will be stopped or replaced.
    public boolean isDrained() {
        return clients.containsKey(DRAINED_KEY);
    }

    /// Whether others are to take its place: it keeps its votes and copies until they have them.
    public boolean isLeaving() {
        return clients.getOrDefault(DRAINED_KEY, "").startsWith(LEAVING_PREFIX);
    }

    /// How many nodes that stay it takes for a [leaving][#isLeaving] one to go; 0 for others.
    public int requiredRemainingNodes() {
        String stored = clients.getOrDefault(DRAINED_KEY, "");
        return isLeaving()
                ? Integer.parseInt(stored.substring(LEAVING_PREFIX.length()).replace(LOSING_SUFFIX, ""))
                : 0;
    }

    /// Whether a leaving node may go though something is nowhere else.
    public boolean allowsDataLoss() {
        return isLeaving() && clients.getOrDefault(DRAINED_KEY, "").endsWith(LOSING_SUFFIX);
    }

    /// Raft groups that it is to lead, as people asked for it; none where each group's turn decides.
    public Set<Integer> preferredLeaderGroups() {
        String ids = clients.getOrDefault(LEADS_KEY, "");
        return ids.isEmpty()
                ? Set.of()
                : Arrays.stream(ids.split(","))
                        .map(Integer::valueOf)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Where its heads listen for clients, and nothing else.
    public SortedMap<String, String> listeners() {
        TreeMap<String, String> listeners = new TreeMap<>(clients);
        listeners.remove(DRAINED_KEY);
        listeners.remove(LEADS_KEY);
        listeners.remove(REPLICAS_KEY);
        return listeners;
    }

    /// One that leaves stays drained.
    ClusterMember withDrained(boolean drained) {
        return isLeaving() ? this : with(DRAINED_KEY, drained ? "" : null);
    }

    /// @param others see [#requiredRemainingNodes]; 0: it stays
    public ClusterMember withLeaving(int others, boolean losingData) {
        return with(DRAINED_KEY, others == 0 ? null : LEAVING_PREFIX + others + (losingData ? LOSING_SUFFIX : ""));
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

    /// Where clients are served after a start, with what outlives one.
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

    /// The same with the id that the cluster gave it.
    ClusterMember withId(int id) {
        return new ClusterMember(id, name, directory, address, clients, zone, release, level);
    }

    void write(FieldWriter out) {
        out.number(node).text(name).text(directory).text(address).number(clients.size());
        clients.forEach((protocol, listenerAddress) -> out.text(protocol).text(listenerAddress));
        out.text(zone).text(release).number(level);
    }

    static ClusterMember read(FieldReader in) {
        int node = (int) in.number();
        String name = in.text();
        String directory = in.text();
        String address = in.text();
        SortedMap<String, String> clients = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            clients.put(in.text(), in.text());
        }
        return new ClusterMember(
                node, name, directory, address, clients, in.text(), in.text(), (int) in.number());
    }
}
