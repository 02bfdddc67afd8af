package io.mainstay.kernel.directory;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.Uuid;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// The `identity` file of a data directory: its node, cluster and directory ids and its group
/// counts. Written at the first start, and rewritten when a later release upgrades the directory's
/// format. A wiped directory gets a new identity.
///
/// @param format the directory's format; 1 and 2 kept the registry in the data groups, see
///     [io.mainstay.kernel.group.engine.DirectoryUpgrade]. 4 is 3 with a list of `dataReplicas`,
///     and is written only if there is one.
///     5 is either of them, in a directory with sealed segments. From 6 on it is any of them, in a cluster
///     at that [FormatLevel]
/// @param nodeId this node's raft id, 1 and up; not the `node.id` string that the operator
///     configures
/// @param dataGroups see [RaftGroupsConfig], as for `serviceGroups`
/// @param joined whether the node joined an existing cluster, so that its groups are replicated
///     from other nodes
/// @param dataFromOthers whether the data groups are replicated from other nodes although this node
///     bootstrapped the cluster, because they were moved away since
/// @param dataResetPending whether the next start must discard the journal's records of the data
///     groups, which are left over from before they were moved away
/// @param dataReplicas the [replica id][#replicaId] of each hosted data group. If empty, the
///     directory hosts the groups 1 to `dataGroups` under its directory id
/// @param hasKeyspace whether the directory has a replica of the keyspace group
public record NodeIdentity(
        int format,
        int nodeId,
        int dataGroups,
        int serviceGroups,
        String clusterId,
        Uuid directoryId,
        boolean joined,
        boolean dataFromOthers,
        boolean dataResetPending,
        SortedMap<Integer, Uuid> dataReplicas,
        boolean hasKeyspace) {

    /// Creates the identity of a directory that bootstrapped its cluster.
    public NodeIdentity(
            int format,
            int nodeId,
            int dataGroups,
            int serviceGroups,
            String clusterId,
            Uuid directoryId) {
        this(format, nodeId, dataGroups, serviceGroups, clusterId, directoryId, false);
    }

    /// Creates the identity of a directory that either bootstrapped or joined all of its groups.
    public NodeIdentity(
            int format,
            int nodeId,
            int dataGroups,
            int serviceGroups,
            String clusterId,
            Uuid directoryId,
            boolean joined) {
        this(
                format,
                nodeId,
                dataGroups,
                serviceGroups,
                clusterId,
                directoryId,
                joined,
                false,
                false,
                Collections.emptySortedMap(),
                false);
    }

    /// The format of a new directory.
    public static final int FORMAT = 3;

    /// The format of a directory that lists its data replicas.
    private static final int FORMAT_WITH_REPLICAS = 4;

    private static final int FORMAT_WITH_SEGMENTS = 5;

    /// Orders the updates of the file.
    private static final Object WRITE_LOCK = new Object();

    public static final String FILE = "identity";
    private static final String JOINED = "joined=true";
    private static final String DATA_FROM_OTHERS = "queues.from-others=true";
    private static final String DATA_RESET_PENDING = "queues.anew=true";
    private static final String HAS_KEYSPACE = "keyspace=true";
    private static final String CHECKSUM = "crc32c";
    private static final String DATA_REPLICAS = "replicas";

    /// Enough for a replica of every possible data group.
    private static final int MAX_BYTES = 1 << 20;

    /// Creates an identity in the current format, without service groups.
    public NodeIdentity(int nodeId, int dataGroups, String clusterId, Uuid directoryId) {
        this(FORMAT, nodeId, dataGroups, 0, clusterId, directoryId);
    }

    public static NodeIdentity load(Platform platform, RaftGroupsConfig config) throws IOException {
        Disk disk = platform.disk();
        if (!disk.exists(FILE)) {
            RaftGroupsConfig.JoinInfo joins = config.joinInfo();
            NodeIdentity created =
                    new NodeIdentity(
                            FORMAT,
                            config.nodeId(),
                            joins != null ? joins.dataGroups() : config.dataGroups(),
                            config.serviceGroups(),
                            joins != null ? joins.cluster() : randomUuid(platform).toString(),
                            joins != null
                                    ? Uuid.fromString(joins.directory())
                                    : randomUuid(platform),
                            joins != null);
            created.write(disk);
            return created;
        }
        NodeIdentity stored = read(disk);
        if (!stored.joinsDataGroups()) {
            requireSameGroupCount(disk, stored.dataGroups, config.dataGroups());
        }
        return stored;
    }

    /// See [io.mainstay.kernel.host.RaftGroups#dataGroups].
    public static int dataGroups(Disk disk, int configured) throws IOException {
        if (!disk.exists(FILE)) {
            return configured;
        }
        NodeIdentity stored = read(disk);
        if (stored.joined || (stored.dataFromOthers && stored.dataReplicas.isEmpty())) {
            // The cluster determines the number of groups.
            return configured;
        }
        int actual = stored.dataGroups;
        if (configured != RaftGroupsConfig.DEFAULT.dataGroups()) {
            requireSameGroupCount(disk, actual, configured);
        }
        return actual;
    }

    private static void requireSameGroupCount(Disk disk, int actual, int configured)
            throws IOException {
        if (actual != configured) {
            throw new IOException(
                    "groups.data is "
                            + configured
                            + ", but "
                            + disk.describe(FILE)
                            + " was created with "
                            + actual
                            + ", which cannot be changed: remove the key or set it to "
                            + actual);
        }
    }

    /// Returns this identity after the format upgrade.
    public NodeIdentity upgraded(int services) {
        return new NodeIdentity(
                FORMAT,
                nodeId,
                dataGroups,
                services,
                clusterId,
                directoryId,
                joined,
                dataFromOthers,
                dataResetPending,
                dataReplicas,
                hasKeyspace);
    }

    private boolean joinsDataGroups() {
        return joined || dataFromOthers;
    }

    /// Returns the id under which this directory's replica of a group appears in voter sets.
    ///
    /// A data replica that is added later gets [a new id][#newReplicaId]. It has forgotten the log
    /// and the votes of an earlier replica on this node, so it must not count as that voter in an
    /// old voter set: neither on a stale node, nor while it replays the group's history itself.
    public Uuid replicaId(int group) {
        return dataReplicas.getOrDefault(group, directoryId);
    }

    /// Generates a replica id. Its first half is that of the directory id.
    public Uuid newReplicaId(Platform platform) {
        return new Uuid(directoryId.getMostSignificantBits(), platform.random().nextLong());
    }

    /// Whether a replica id belongs to the directory with the id `directory`.
    public static boolean isReplicaOf(Uuid replica, Uuid directory) {
        return replica.getMostSignificantBits() == directory.getMostSignificantBits();
    }

    /// Returns the replica id of each hosted data group, in a new map.
    public SortedMap<Integer, Uuid> hostedDataReplicas() {
        return dataReplicas.isEmpty()
                ? allUnderDirectoryId(dataGroups)
                : new TreeMap<>(dataReplicas);
    }

    private SortedMap<Integer, Uuid> allUnderDirectoryId(int groups) {
        SortedMap<Integer, Uuid> all = new TreeMap<>();
        GroupKind.DATA.ids(groups).forEach(id -> all.put(id, directoryId));
        return all;
    }

    /// Returns this identity with exactly these replicas of data groups that exist on other nodes,
    /// in the oldest format that can hold them.
    ///
    /// @param groups the cluster's number of data groups
    /// @param replicas the replica id by group
    public NodeIdentity withDataReplicas(int groups, SortedMap<Integer, Uuid> replicas) {
        boolean needsList = !replicas.isEmpty() && !replicas.equals(allUnderDirectoryId(groups));
        return new NodeIdentity(
                needsList ? FORMAT_WITH_REPLICAS : FORMAT,
                nodeId,
                replicas.isEmpty() ? 0 : groups,
                serviceGroups,
                clusterId,
                directoryId,
                joined,
                !joined,
                false,
                needsList
                        ? Collections.unmodifiableSortedMap(new TreeMap<>(replicas))
                        : Collections.emptySortedMap(),
                hasKeyspace);
    }

    public NodeIdentity withKeyspace() {
        return new NodeIdentity(
                format,
                nodeId,
                dataGroups,
                serviceGroups,
                clusterId,
                directoryId,
                joined,
                dataFromOthers,
                dataResetPending,
                dataReplicas,
                true);
    }

    /// Returns this identity after the journal's old records of the data groups were discarded.
    public NodeIdentity afterDataReset() {
        return new NodeIdentity(
                format,
                nodeId,
                dataGroups,
                serviceGroups,
                clusterId,
                directoryId,
                joined,
                dataFromOthers,
                false,
                dataReplicas,
                hasKeyspace);
    }

    /// Returns this identity with a new cluster id, as the node that bootstrapped it. The replica ids,
    /// and so the voters, stay the same.
    public NodeIdentity withNewClusterId(Platform platform) {
        return new NodeIdentity(
                format,
                nodeId,
                dataGroups,
                serviceGroups,
                randomUuid(platform).toString(),
                directoryId,
                false,
                false,
                dataResetPending,
                dataReplicas,
                hasKeyspace);
    }

    /// Returns this identity with exactly these data groups, each under the directory's id. Their
    /// voters must then be replaced, see [io.mainstay.kernel.recovery.ForceNewCluster].
    ///
    /// @param initialGroups the number of data groups that the cluster was bootstrapped with
    public NodeIdentity hosting(int initialGroups, Collection<Integer> groups) {
        SortedMap<Integer, Uuid> replicas = new TreeMap<>();
        groups.stream()
                .filter(GroupKind::isPlacedGroup)
                .forEach(id -> replicas.put(id, directoryId));
        // An older directory has all groups, and keeps its format until it is upgraded.
        return format < FORMAT ? this : withDataReplicas(initialGroups, replicas);
    }

    /// Returns the identity of a directory that has joined this cluster as another node, with the
    /// given groups.
    public NodeIdentity joinedAs(
            int node, String directory, int initialGroups, Collection<Integer> groups) {
        NodeIdentity other =
                new NodeIdentity(
                                FORMAT,
                                node,
                                0,
                                serviceGroups,
                                clusterId,
                                Uuid.fromString(directory),
                                true)
                        .hosting(initialGroups, groups);
        return groups.contains(GroupKind.KEYSPACE.id(1)) ? other.withKeyspace() : other;
    }

    /// Returns the raft groups with a replica in this directory, ordered by id.
    public List<GroupInfo> groups(boolean scratch) {
        List<GroupInfo> groups = new ArrayList<>();
        groups.add(GroupInfo.of(GroupKind.META.id(1)));
        hostedDataReplicas().keySet().forEach(id -> groups.add(GroupInfo.of(id)));
        for (int number = 1; number <= serviceGroups; number++) {
            groups.add(GroupInfo.of(GroupKind.SERVICES.id(number)));
        }
        if (scratch) {
            groups.add(GroupInfo.of(GroupKind.SCRATCH.id(nodeId)));
            groups.add(GroupInfo.of(GroupKind.SINGLE.id(nodeId)));
        }
        if (hasKeyspace) {
            groups.add(GroupInfo.of(GroupKind.KEYSPACE.id(1)));
        }
        groups.sort(Comparator.comparingInt(GroupInfo::id));
        return groups;
    }

    /// Whether this directory bootstraps the group, rather than replicating it from other nodes.
    public boolean bootstraps(int group) {
        return switch (GroupKind.of(group)) {
            case SCRATCH, SINGLE -> true;
            case DATA -> !joinsDataGroups();
            case META, SERVICES -> !joined;
            // Its initial voters are written when the replica is added.
            case KEYSPACE, REGISTRY, KEYS -> false;
        };
    }

    public static Uuid randomUuid(Platform platform) {
        return new Uuid(platform.random().nextLong() | 1, platform.random().nextLong());
    }

    /// Returns the content of the file.
    public ByteBuffer encode() {
        String fields =
                "format=%d\nnode.id=%d\ngroups.data=%d\ngroups.services=%d\ncluster=%s\ndirectory=%s\n"
                                .formatted(
                                        format,
                                        nodeId,
                                        dataGroups,
                                        serviceGroups,
                                        clusterId,
                                        directoryId)
                        + (joined ? JOINED + "\n" : "")
                        + (dataFromOthers ? DATA_FROM_OTHERS + "\n" : "")
                        + (dataResetPending ? DATA_RESET_PENDING + "\n" : "")
                        + (hasKeyspace ? HAS_KEYSPACE + "\n" : "")
                        + (dataReplicas.isEmpty()
                                ? ""
                                : DATA_REPLICAS + "=" + formatReplicas() + "\n");
        String text = fields + CHECKSUM + "=" + checksum(fields) + "\n";
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Raises a directory's format before its first sealed segment. An earlier release would start
    /// without those payloads. Durable on return.
    public static void markSealedSegments(Disk disk) throws IOException {
        raiseFormat(disk, FORMAT_WITH_SEGMENTS);
    }

    /// Raises the format of a directory whose logs may have entries of this format level, 6 or
    /// higher. Durable on return.
    public static void markFormatLevel(Disk disk, int level) throws IOException {
        raiseFormat(disk, level);
    }

    private static void raiseFormat(Disk disk, int format) throws IOException {
        synchronized (WRITE_LOCK) {
            NodeIdentity stored = read(disk);
            if (stored.format < format) {
                stored.withFormat(format).replaceFile(disk);
            } else {
                disk.syncDirectory("");
            }
        }
    }

    private NodeIdentity withFormat(int newFormat) {
        return new NodeIdentity(
                newFormat,
                nodeId,
                dataGroups,
                serviceGroups,
                clusterId,
                directoryId,
                joined,
                dataFromOthers,
                dataResetPending,
                dataReplicas,
                hasKeyspace);
    }

    /// Replaces the file durably, but keeps the marks of [#markSealedSegments] and [#markFormatLevel].
    public void write(Disk disk) throws IOException {
        synchronized (WRITE_LOCK) {
            int stored = exists(disk) ? read(disk).format : format;
            (stored >= FORMAT_WITH_SEGMENTS ? withFormat(stored) : this).replaceFile(disk);
        }
    }

    private void replaceFile(Disk disk) throws IOException {
        String temporary = FILE + ".tmp";
        try (Disk.File file = disk.open(temporary, true)) {
            file.truncate(0);
            file.write(encode(), 0);
            file.sync();
        }
        disk.rename(temporary, FILE);
        disk.syncDirectory("");
    }

    private String formatReplicas() {
        return dataReplicas.entrySet().stream()
                .map(replica -> replica.getKey() + ":" + replica.getValue())
                .collect(Collectors.joining(","));
    }

    private static SortedMap<Integer, Uuid> parseReplicas(String text) {
        SortedMap<Integer, Uuid> replicas = new TreeMap<>();
        for (String replica : text.split(",", -1)) {
            int colon = replica.indexOf(':');
            replicas.put(
                    Integer.parseInt(replica.substring(0, Math.max(0, colon))),
                    Uuid.fromString(replica.substring(colon + 1)));
        }
        return Collections.unmodifiableSortedMap(replicas);
    }

    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(FILE);
    }

    public static NodeIdentity read(Disk disk) throws IOException {
        ByteBuffer bytes;
        try (Disk.File file = disk.open(FILE, false)) {
            bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
            file.read(bytes, 0);
        }
        return decode(bytes.flip(), disk.describe(FILE));
    }

    /// @param source names the file in error messages
    public static NodeIdentity decode(ByteBuffer bytes, String source) throws IOException {
        String text = StandardCharsets.UTF_8.decode(bytes).toString();
        try {
            int format = Integer.parseInt(value(text, "format"));
            if (format > FormatLevel.NEWEST) {
                throw new IOException(
                        source
                                + " says that a later release of Mainstay wrote this data directory, in format "
                                + format
                                + "; this release reads formats 1 to "
                                + FormatLevel.NEWEST
                                + ": start that release again, or restore a backup");
            }
            verifyChecksum(format, text);
            return new NodeIdentity(
                    format,
                    Integer.parseInt(value(text, "node.id")),
                    Integer.parseInt(value(text, "groups.data")),
                    format < 3 ? 0 : Integer.parseInt(value(text, "groups.services")),
                    value(text, "cluster"),
                    Uuid.fromString(value(text, "directory")),
                    text.lines().anyMatch(JOINED::equals),
                    text.lines().anyMatch(DATA_FROM_OTHERS::equals),
                    text.lines().anyMatch(DATA_RESET_PENDING::equals),
                    text.lines().noneMatch(line -> line.startsWith(DATA_REPLICAS + "="))
                            ? Collections.emptySortedMap()
                            : parseReplicas(value(text, DATA_REPLICAS)),
                    text.lines().anyMatch(HAS_KEYSPACE::equals));
        } catch (IllegalArgumentException e) {
            throw new IOException(source + " is corrupt: " + e.getMessage(), e);
        }
    }

    /// Format 1 had no checksum.
    private static void verifyChecksum(int format, String text) {
        if (format == 1) {
            return;
        }
        int end = Math.max(0, text.indexOf(CHECKSUM + "="));
        if (!text.substring(end).equals(CHECKSUM + "=" + checksum(text.substring(0, end)) + "\n")) {
            throw new IllegalArgumentException("checksum mismatch");
        }
    }

    private static String checksum(String fields) {
        CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));
        return "%08x".formatted(crc.getValue());
    }

    private static String value(String text, String key) {
        return text.lines()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(key + " is missing"));
    }
}
