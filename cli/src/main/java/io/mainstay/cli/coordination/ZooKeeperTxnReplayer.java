package io.mainstay.cli.coordination;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Applies ZooKeeper's logged transactions to the znodes of a snapshot.
///
/// Snapshots are fuzzy: they are written while the tree changes, so each znode may already reflect
/// some of the transactions that are replayed. Transactions carry their results, such as the new
/// version, so replaying all of them in order converges. One that meets no znode is skipped: a
/// later transaction deletes that znode.
final class ZooKeeperTxnReplayer {

    private static final int CLOSE_SESSION = -11;
    private static final int CREATE_SESSION = -10;
    private static final int ERROR = -1;
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int SET_DATA = 5;
    private static final int SET_ACL = 7;
    private static final int CHECK = 13;
    private static final int MULTI = 14;
    private static final int CREATE_2 = 15;
    private static final int RECONFIG = 16;
    private static final int CREATE_CONTAINER = 19;
    private static final int DELETE_CONTAINER = 20;
    private static final int CREATE_TTL = 21;

    record Header(long session, long zxid, long timeMs, int type) {
        static Header read(JuteInput in) throws IOException {
            long session = in.readLong();
            in.readInt();
            return new Header(session, in.readLong(), in.readLong(), in.readInt());
        }
    }

    private final Map<String, ZnodeRecord> znodes = new HashMap<>();

    /// Paths of ephemeral znodes by session.
    private final Map<Long, Set<String>> ephemerals = new HashMap<>();

    Collection<ZnodeRecord> znodes() {
        return znodes.values();
    }

    void put(ZnodeRecord znode) {
        remove(znode.path);
        znodes.put(znode.path, znode);
        if (znode.session != 0) {
            ephemerals.computeIfAbsent(znode.session, _ -> new HashSet<>()).add(znode.path);
        }
    }

    private void remove(String path) {
        ZnodeRecord removed = znodes.remove(path);
        Set<String> owned = removed == null ? null : ephemerals.get(removed.session);
        if (owned != null) {
            owned.remove(path);
        }
    }

    /// @param in positioned after the header
    void apply(Header header, JuteInput in) throws IOException {
        if (header.type != MULTI) {
            applyOne(header, header.type, in);
            return;
        }
        List<Integer> types = new ArrayList<>();
        List<byte[]> records = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            types.add(in.readInt());
            byte[] record = in.readBuffer();
            records.add(record == null ? new byte[0] : record);
        }
        if (!types.contains(ERROR)) {
            for (int i = 0; i < types.size(); i++) {
                applyOne(header, types.get(i), new JuteInput(records.get(i)));
            }
        }
    }

    private void applyOne(Header header, int type, JuteInput in) throws IOException {
        switch (type) {
            case CREATE, CREATE_2, CREATE_CONTAINER, CREATE_TTL -> create(header, type, in);
            case DELETE, DELETE_CONTAINER -> delete(in.readString(), header.zxid);
            case SET_DATA, RECONFIG -> {
                ZnodeRecord znode = znodes.get(in.readString());
                if (znode != null) {
                    znode.data = in.readBuffer();
                    znode.version = in.readInt();
                    znode.mzxid = header.zxid;
                    znode.mtimeMs = header.timeMs;
                }
            }
            case SET_ACL -> {
                ZnodeRecord znode = znodes.get(in.readString());
                if (znode != null) {
                    znode.acl = in.readAcl();
                    znode.aclVersion = in.readInt();
                }
            }
            case CLOSE_SESSION -> {
                Set<String> owned = ephemerals.remove(header.session);
                if (owned != null) {
                    owned.forEach(path -> delete(path, header.zxid));
                }
            }
            case CREATE_SESSION, ERROR, CHECK -> {}
            default ->
                    throw new IOException(
                            "transaction 0x%x has the unknown type %d"
                                    .formatted(header.zxid, type));
        }
    }

    private void create(Header header, int type, JuteInput in) throws IOException {
        ZnodeRecord znode = new ZnodeRecord(in.readString());
        if (!znode.path.startsWith("/")) {
            throw new IOException("transaction 0x%x has an invalid path".formatted(header.zxid));
        }
        znode.data = in.readBuffer();
        znode.acl = in.readAcl();
        if ((type == CREATE || type == CREATE_2) && in.readBoolean()) {
            znode.session = header.session;
        }
        int parentCounter = in.readInt();
        znode.container = type == CREATE_CONTAINER;
        znode.ttlMs = type == CREATE_TTL ? in.readLong() : 0;
        znode.czxid = header.zxid;
        znode.mzxid = header.zxid;
        znode.pzxid = header.zxid;
        znode.ctimeMs = header.timeMs;
        znode.mtimeMs = header.timeMs;
        ZnodeRecord parent = znodes.get(ZnodeRecord.parent(znode.path));
        if (parent != null) {
            parent.childrenCreated = Math.max(parent.childrenCreated, parentCounter);
            parent.pzxid = Math.max(parent.pzxid, header.zxid);
            // A znode that the snapshot already has starts over: its later changes follow.
            put(znode);
        }
    }

    private void delete(String path, long zxid) {
        remove(path);
        ZnodeRecord parent = znodes.get(ZnodeRecord.parent(path));
        if (parent != null) {
            parent.pzxid = Math.max(parent.pzxid, zxid);
        }
    }
}
