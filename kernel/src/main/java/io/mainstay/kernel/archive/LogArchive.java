package io.mainstay.kernel.archive;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.archive.ArchivePoint.LogObject;
import io.mainstay.platform.ObjectStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/// Reads and writes the objects of one cluster's archive. Thread-safe; all calls block.
///
/// ```
/// archive/clusters/CLUSTER                 empty; lists the archives of a store
/// archive/CLUSTER/points/ID_TIME_BASE_SIZE format (1) | ArchivePoint | crc32c (4)
/// archive/CLUSTER/logs/ID_RANDOM           raft group (4) | length (4) | batch, repeated
/// archive/CLUSTER/backups/ID               a base backup, with its parts in backup-parts/ID
/// ```
/// No object changes, and a point is written after everything that it names. Committed entries are
/// the same on every replica, so the late writes of a deposed leader only overlap those of the next.
public record LogArchive(ObjectStore store, String cluster) {
    public static final FieldCodec<ArchivePoint> POINT = FieldCodec.of(ArchivePoint.class);

    private static final byte FORMAT = 1;
    private static final int MAX_LOADED_BYTES = 1 << 20;
    private static final String CLUSTERS = "archive/clusters/";
    private static final String POINTS = "/points/";
    private static final String LOGS = "/logs/";
    private static final String BASES = "/backups/";

    /// The store responded, but an object is missing, corrupt or of another archive.
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1;

        public DamagedException(String message) {
            super(message);
        }
    }

    /// Returns the ids of the clusters that have an archive in the store.
    public static List<String> clusters(ObjectStore store) throws IOException {
        return store.list(CLUSTERS).stream()
                .map(key -> key.substring(CLUSTERS.length()))
                .filter(name -> name.matches("[\\w-]+"))
                .toList();
    }

    /// Returns the common prefix of the archive's keys, without a final slash.
    public String root() {
        return "archive/" + cluster;
    }

    void register() throws IOException {
        store.put(CLUSTERS + cluster, new byte[0]);
    }

    /// Lists the points after `id`, in order.
    public List<PointName> pointsAfter(PointId id) throws IOException {
        String prefix = root() + POINTS;
        return store.listAfter(prefix, prefix + id.key()).stream()
                .map(key -> PointName.parse(key.substring(prefix.length())))
                .filter(Objects::nonNull)
                .filter(name -> name.id().isAfter(id))
                .toList();
    }

    /// May be repeated with the same point.
    PointName write(ArchivePoint point) throws IOException {
        ByteBuffer fields = POINT.encode(point);
        ByteBuffer content = ByteBuffer.allocate(1 + fields.remaining() + Integer.BYTES);
        content.put(FORMAT).put(fields).putInt((int) crc(content.array(), content.position()));
        PointName name = nameOf(point, content.capacity());
        putVerified(root() + POINTS + name.key(), content.array());
        return name;
    }

    /// Whether a point and its base are still there. Someone may have emptied the store.
    boolean isPresent(PointName point) throws IOException {
        try {
            store.get(root() + POINTS + point.key(), 0, 1);
            if (point.base().isAfter(PointId.NONE)) {
                store.get(baseKey(point.base()), 0, 1);
            }
            return true;
        } catch (ObjectStore.MissingObjectException e) {
            return false;
        }
    }

    public String baseKey(PointId base) {
        return root() + BASES + base.key();
    }

    private static PointName nameOf(ArchivePoint point, int bytes) {
        return new PointName(
                point.id(),
                point.cut().timeMs(),
                point.base() instanceof ArchivePoint.Base base ? base.after() : PointId.NONE,
                bytes);
    }

    public ArchivePoint read(PointName name) throws IOException {
        String key = root() + POINTS + name.key();
        byte[] content = get(key, name.bytes());
        int end = content.length - Integer.BYTES;
        if (end < 1 || ByteBuffer.wrap(content).getInt(end) != (int) crc(content, end)) {
            throw new DamagedException("Archive object %s is corrupt".formatted(key));
        }
        if (content[0] != FORMAT) {
            throw new IOException(
                    "Archive object %s has format %d, but this release reads format %d: use the release that wrote it, or a later one"
                            .formatted(key, content[0], FORMAT));
        }
        ArchivePoint point = POINT.decode(ByteBuffer.wrap(content, 1, end - 1));
        if (!point.cluster().equals(cluster) || !nameOf(point, name.bytes()).equals(name)) {
            throw new DamagedException(
                    "Archive object %s is foreign: it is point %s of cluster %s"
                            .formatted(key, point.id(), point.cluster()));
        }
        return point;
    }

    /// A point with the contents of its log objects, if those are small.
    public record Loaded(ArchivePoint point, Map<LogObject, ByteBuffer> logs) {}

    public Loaded load(PointName name) throws IOException {
        ArchivePoint point = read(name);
        Map<LogObject, ByteBuffer> logs = new HashMap<>();
        if (point.logBytes() <= MAX_LOADED_BYTES) {
            for (LogObject log : point.logs()) {
                logs.put(log, readLog(log));
            }
        }
        return new Loaded(point, logs);
    }

    LogObject writeLog(String name, byte[] content) throws IOException {
        putVerified(root() + LOGS + name, content);
        return new LogObject(name, content.length, crc(content, content.length));
    }

    ByteBuffer readLog(LogObject log) throws IOException {
        String key = root() + LOGS + log.name();
        byte[] content = get(key, log.bytes());
        if (crc(content, content.length) != log.crc()) {
            throw new DamagedException("Archive object %s is corrupt or foreign".formatted(key));
        }
        return ByteBuffer.wrap(content);
    }

    /// Fails unless this node can read an object that another node has written.
    void requirePresent(LogObject log) throws IOException {
        store.get(root() + LOGS + log.name(), log.bytes() - 1L, 1);
    }

    /// Deletes everything that is older than a base. Points go first, so none outlives its objects.
    void deleteBefore(PointId base) throws IOException {
        for (String kind : List.of(POINTS, LOGS, BASES, "/backup-parts/")) {
            String firstKept = root() + kind + base.key();
            for (String key : store.list(root() + kind)) {
                if (key.compareTo(firstKept) < 0) {
                    store.delete(key);
                }
            }
        }
    }

    private byte[] get(String key, int bytes) throws IOException {
        try {
            return store.get(key, 0, bytes);
        } catch (ObjectStore.MissingObjectException e) {
            throw new DamagedException("Archive object %s is missing or truncated".formatted(key));
        }
    }

    private void putVerified(String key, byte[] content) throws IOException {
        store.put(key, content);
        if (!Arrays.equals(store.get(key, 0, content.length), content)) {
            throw new IOException("Archive object %s differs from what was written".formatted(key));
        }
    }

    private static long crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return crc.getValue();
    }
}
