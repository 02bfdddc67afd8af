package io.mainstay.cli.coordination;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;

/// Reads the tree from ZooKeeper's data directory: the latest snapshot, then the transaction logs.
///
/// ```
/// snapshot.<zxid>  header · sessions · ACLs by number · znodes · "/" · Adler-32 of all that
/// log.<zxid>       header · (Adler-32 · length · transaction · 'B')* · zeros
/// header           magic (4) · format version (4) · database id (8)
/// ```
/// A corrupt file or a missing transaction fails the read. Only the last record of a log may be
/// torn: ZooKeeper has not acknowledged that one.
final class ZooKeeperDataDirReader {

    private static final Pattern SNAPSHOT =
            Pattern.compile("snapshot\\.([0-9a-f]{1,15})(\\.gz|\\.snappy)?");
    private static final Pattern LOG = Pattern.compile("log\\.([0-9a-f]{1,15})");
    private static final int SNAPSHOT_MAGIC = 0x5a4b534e;
    private static final int LOG_MAGIC = 0x5a4b4c47;
    private static final int FORMAT_VERSION = 2;
    private static final int END_OF_RECORD = 'B';
    private static final long OPEN_ACL = -1;

    /// The owner of a TTL znode is this prefix with the TTL in the low 40 bits.
    private static final long TTL_PREFIX = 0xff00_0000_0000_0000L;

    private static final long TTL_MASK = (1L << 40) - 1;

    private final ZooKeeperTxnReplayer replay = new ZooKeeperTxnReplayer();
    private long snapshotZxid;

    /// The zxid of the last transaction in the logs, including those before the snapshot.
    private long lastLoggedZxid = -1;

    private ZooKeeperDataDirReader() {}

    /// @param dataDir ZooKeeper's `dataDir`, or the `version-2` directory in it
    /// @param logDir its `dataLogDir`, likewise
    static ZnodeImportSource read(Path dataDir, Path logDir, String rootPath) throws IOException {
        Map.Entry<Long, Path> snapshot = list(dataDir, SNAPSHOT).lastEntry();
        if (snapshot == null) {
            throw new IOException("no ZooKeeper snapshot found");
        }
        ZooKeeperDataDirReader files = new ZooKeeperDataDirReader();
        files.snapshotZxid = snapshot.getKey();
        files.readSnapshot(snapshot.getValue());
        files.readLogs(logDir);
        ZnodeImportSource tree = new ZnodeImportSource(rootPath);
        tree.advanceZxid(Math.max(files.snapshotZxid, files.lastLoggedZxid));
        for (ZnodeRecord znode : files.replay.znodes()) {
            if (tree.isReserved(znode.path)) {
                tree.noteSkipped(znode.path);
            } else if (ZnodeRecord.isWithin(znode.path, rootPath)) {
                tree.add(znode);
            }
        }
        return tree;
    }

    /// The modification times of the transaction logs. They change while a server is writing.
    static Map<Path, FileTime> logTimes(Path logDir) throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        for (Path log : list(logDir, LOG).values()) {
            times.put(log, Files.getLastModifiedTime(log));
        }
        return times;
    }

    /// Returns the matching files, keyed by the zxid in their names.
    private static NavigableMap<Long, Path> list(Path directory, Pattern names) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        Path versioned = directory.resolve("version-2");
        TreeMap<Long, Path> found = new TreeMap<>();
        try (Stream<Path> files =
                Files.list(Files.isDirectory(versioned) ? versioned : directory)) {
            for (Path file : files.toList()) {
                Matcher name = names.matcher(file.getFileName().toString());
                if (name.matches()) {
                    found.put(Long.parseLong(name.group(1), 16), file);
                }
            }
        }
        return found;
    }

    private static void readHeader(JuteInput in, int magic) throws IOException {
        if (in.readInt() != magic || in.readInt() != FORMAT_VERSION) {
            throw new IOException("unknown file header");
        }
        in.readLong();
    }

    private void readSnapshot(Path file) throws IOException {
        String name = file.getFileName().toString();
        if (name.endsWith(".snappy")) {
            throw new IOException(
                    file
                            + " is compressed with Snappy, which is not supported: import from the running server");
        }
        try (InputStream raw = Files.newInputStream(file)) {
            InputStream plain = name.endsWith(".gz") ? new GZIPInputStream(raw) : raw;
            CheckedInputStream checked =
                    new CheckedInputStream(new BufferedInputStream(plain), new Adler32());
            JuteInput in = new JuteInput(checked);
            readHeader(in, SNAPSHOT_MAGIC);
            readTree(in);
            if (checked.getChecksum().getValue() != in.readLong()) {
                throw new IOException("checksum mismatch");
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot read %s (%s); move this file away to use the previous snapshot"
                            .formatted(file, e),
                    e);
        }
    }

    private void readTree(JuteInput in) throws IOException {
        Set<Long> sessions = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            sessions.add(in.readLong());
            in.readInt();
        }
        Map<Long, List<ZnodeRecord.Acl>> acls = new HashMap<>(Map.of(OPEN_ACL, ZnodeRecord.OPEN));
        for (int left = in.readInt(); left > 0; left--) {
            acls.put(in.readLong(), in.readAcl());
        }
        for (String path = in.readString(); !path.equals("/"); path = in.readString()) {
            ZnodeRecord znode = new ZnodeRecord(path.isEmpty() ? "/" : path);
            znode.data = in.readBuffer();
            // An ACL that is newer than the table above comes with a transaction in the log.
            znode.acl = acls.getOrDefault(in.readLong(), List.of());
            znode.czxid = in.readLong();
            znode.mzxid = in.readLong();
            znode.ctimeMs = in.readLong();
            znode.mtimeMs = in.readLong();
            znode.version = in.readInt();
            znode.childrenCreated = in.readInt();
            znode.aclVersion = in.readInt();
            long owner = in.readLong();
            znode.pzxid = in.readLong();
            if (owner == Long.MIN_VALUE) {
                znode.container = true;
            } else if ((owner & ~TTL_MASK) == TTL_PREFIX && !sessions.contains(owner)) {
                znode.ttlMs = owner & TTL_MASK;
            } else {
                znode.session = owner;
            }
            replay.put(znode);
        }
    }

    private void readLogs(Path directory) throws IOException {
        NavigableMap<Long, Path> logs = list(directory, LOG);
        Long first = logs.floorKey(snapshotZxid);
        for (Path log : (first == null ? logs : logs.tailMap(first, true)).values()) {
            try (JuteInput in = new JuteInput(new BufferedInputStream(Files.newInputStream(log)))) {
                readLog(in);
            } catch (IOException e) {
                throw new IOException("cannot read %s (%s)".formatted(log, e), e);
            }
        }
        // A snapshot at the start of an epoch has no transaction of its own.
        if (lastLoggedZxid < 0 || (lastLoggedZxid < snapshotZxid && (int) snapshotZxid != 0)) {
            throw new IOException(
                    "the transaction logs in %s are missing or end before the snapshot at zxid 0x%x: pass ZooKeeper's dataLogDir with --data-log-dir"
                            .formatted(directory, snapshotZxid));
        }
    }

    private void readLog(JuteInput in) throws IOException {
        if (in.available() == 0) {
            return;
        }
        readHeader(in, LOG_MAGIC);
        for (byte[] record = readRecord(in); record.length > 0; record = readRecord(in)) {
            JuteInput transaction = new JuteInput(record);
            ZooKeeperTxnReplayer.Header header = ZooKeeperTxnReplayer.Header.read(transaction);
            if (header.zxid() > snapshotZxid) {
                requireSuccessor(Math.max(snapshotZxid, lastLoggedZxid), header.zxid());
                replay.apply(header, transaction);
            }
            lastLoggedZxid = header.zxid();
        }
    }

    /// A zxid is an epoch and a counter of 32 bits each; the counter starts again in each epoch.
    private static void requireSuccessor(long previous, long zxid) throws IOException {
        boolean startsEpoch = zxid >>> 32 > previous >>> 32 && (zxid & 0xffff_ffffL) <= 1;
        if (zxid != previous + 1 && !startsEpoch) {
            throw new IOException(
                    "transactions are missing between zxid 0x%x and 0x%x"
                            .formatted(previous, zxid));
        }
    }

    /// Returns the next transaction, or no bytes at the end of the log.
    private static byte[] readRecord(JuteInput in) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(in.readNBytes(Long.BYTES + Integer.BYTES));
        if (header.remaining() < Long.BYTES + Integer.BYTES) {
            return new byte[0];
        }
        long checksum = header.getLong();
        int length = header.getInt();
        if (length < 0) {
            throw new IOException("a record has the invalid length " + length);
        }
        byte[] record = in.readNBytes(length);
        int end = in.read();
        if (end == END_OF_RECORD) {
            Adler32 actual = new Adler32();
            actual.update(record);
            if (actual.getValue() != checksum) {
                throw new IOException("checksum mismatch");
            }
            return record;
        }
        // A torn record is a prefix of the real one, so its checksum matches none of its prefixes.
        Adler32 prefix = new Adler32();
        for (int i = 0; i < record.length - 1; i++) {
            prefix.update(record[i]);
            if (prefix.getValue() == checksum && record[i + 1] == END_OF_RECORD) {
                throw new IOException("a record has a corrupt length");
            }
        }
        for (int next = end; next >= 0; next = in.read()) {
            if (next != 0) {
                throw new IOException("a corrupt record is followed by more data");
            }
        }
        return new byte[0];
    }
}
