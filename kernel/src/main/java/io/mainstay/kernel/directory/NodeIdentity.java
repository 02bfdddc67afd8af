package io.mainstay.kernel.directory;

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
import java.util.List;
import java.util.zip.CRC32C;

/// The `identity` file of a data directory: its node, cluster and directory ids and its group
/// counts. Written at the first start, and rewritten when a later release upgrades the directory's
/// format. A wiped directory gets a new identity.
///
/// @param format the directory's format; 1 and 2 kept the registry in the data groups, see
///     [DirectoryUpgrade]
/// @param nodeId this node's raft id, 1 and up; not the `node.id` string that the operator
///     configures
/// @param dataGroups see [RaftGroupsConfig], as for `serviceGroups`
/// @param joined whether the node joined an existing cluster, so that its groups are replicated
///     from other nodes
/// @param dataFromOthers whether the data groups are replicated from other nodes although this node
///     bootstrapped the cluster, because they were moved away since
/// @param dataResetPending whether the next start must discard the journal's records of the data
///     groups, which are left over from before they were moved away
public record NodeIdentity(
        int format,
        int nodeId,
        int dataGroups,
        int serviceGroups,
        String clusterId,
        Uuid directoryId,
        boolean joined,
        boolean dataFromOthers,
        boolean dataResetPending) {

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
                false);
    }

    /// The current directory format.
    public static final int FORMAT = 3;

    private static final String FILE = "identity";
    private static final String JOINED = "joined=true";
    private static final String DATA_FROM_OTHERS = "queues.from-others=true";
    private static final String DATA_RESET_PENDING = "queues.anew=true";
    private static final String CHECKSUM = "crc32c";
    private static final int MAX_BYTES = 1024;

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

    /// See [io.mainstay.kernel.group.RaftGroups#dataGroups].
    public static int dataGroups(Disk disk, int configured) throws IOException {
        if (!disk.exists(FILE)) {
            return configured;
        }
        NodeIdentity stored = read(disk);
        if (stored.joinsDataGroups()) {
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
                dataResetPending);
    }

    private boolean joinsDataGroups() {
        return joined || dataFromOthers;
    }

    /// Returns this identity with replicas of data groups that already exist on other nodes, or
    /// with none if `groups` is 0.
    public NodeIdentity withDataGroups(int groups) {
        return withData(groups, !joined, groups > 0);
    }

    /// Returns this identity after the journal's old records of the data groups were discarded.
    public NodeIdentity afterDataReset() {
        return withData(dataGroups, dataFromOthers, false);
    }

    private NodeIdentity withData(int groups, boolean fromOthers, boolean resetPending) {
        return new NodeIdentity(
                format,
                nodeId,
                groups,
                serviceGroups,
                clusterId,
                directoryId,
                joined,
                fromOthers,
                resetPending);
    }

    /// Returns this identity with a new cluster id. The directory id, and so the voter, stays the
    /// same.
    ///
    /// @param groups the number of data groups to create if the directory has none because they
    ///     were on other nodes
    public NodeIdentity withNewClusterId(Platform platform, int groups) {
        return new NodeIdentity(
                format,
                nodeId,
                dataGroups == 0 ? groups : dataGroups,
                serviceGroups,
                randomUuid(platform).toString(),
                directoryId,
                false,
                false,
                dataGroups == 0 || dataResetPending);
    }

    /// Returns the raft groups with a replica in this directory, ordered by id.
    public List<GroupInfo> groups(boolean scratch) {
        List<GroupInfo> groups = new ArrayList<>();
        groups.add(GroupInfo.of(GroupKind.META.id(1)));
        for (int number = 1; number <= dataGroups; number++) {
            groups.add(GroupInfo.of(GroupKind.DATA.id(number)));
        }
        for (int number = 1; number <= serviceGroups; number++) {
            groups.add(GroupInfo.of(GroupKind.SERVICES.id(number)));
        }
        if (scratch) {
            groups.add(GroupInfo.of(GroupKind.SCRATCH.id(nodeId)));
            groups.add(GroupInfo.of(GroupKind.SINGLE.id(nodeId)));
        }
        return groups;
    }

    /// Whether this directory bootstraps the group, rather than replicating it from other nodes.
    public boolean bootstraps(int group) {
        return switch (GroupKind.of(group)) {
            case SCRATCH, SINGLE -> true;
            case DATA -> !joinsDataGroups();
            case META, SERVICES -> !joined;
        };
    }

    public static Uuid randomUuid(Platform platform) {
        return new Uuid(platform.random().nextLong() | 1, platform.random().nextLong());
    }

    public void write(Disk disk) throws IOException {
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
                        + (dataResetPending ? DATA_RESET_PENDING + "\n" : "");
        String text = fields + CHECKSUM + "=" + checksum(fields) + "\n";
        String temporary = FILE + ".tmp";
        try (Disk.File file = disk.open(temporary, true)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
            file.sync();
        }
        disk.rename(temporary, FILE);
        disk.syncDirectory("");
    }

    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(FILE);
    }

    public static NodeIdentity read(Disk disk) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (Disk.File file = disk.open(FILE, false)) {
            file.read(bytes, 0);
        }
        String text = StandardCharsets.UTF_8.decode(bytes.flip()).toString();
        try {
            int format = Integer.parseInt(value(text, "format"));
            if (format > FORMAT) {
                throw new IOException(
                        disk.describe(FILE)
                                + " says that a later release of Mainstay wrote this data directory, in format "
                                + format
                                + "; this release reads formats 1 to "
                                + FORMAT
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
                    text.lines().anyMatch(DATA_RESET_PENDING::equals));
        } catch (IllegalArgumentException e) {
            throw new IOException(disk.describe(FILE) + " is corrupt: " + e.getMessage(), e);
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
