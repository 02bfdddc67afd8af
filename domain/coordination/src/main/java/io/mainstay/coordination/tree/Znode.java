package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// An immutable znode with its children.
///
/// A tree may have millions of znodes, and most never change after creation. To save memory, the
/// name and the data share one array, and stat fields that only some znodes need are in a separate
/// object.
///
/// `createdChildren` counts every child ever created under this znode. It numbers sequential
/// children and never decreases. ZooKeeper's `cversion` is derived from it.
public final class Znode {

    /// The owner value of a container, a znode that is deleted after its last child.
    public static final long CONTAINER = Long.MIN_VALUE;

    /// The max TTL: 2^40 - 1 ms, about 34 years.
    public static final long MAX_TTL_MS = (1L << 40) - 1;

    /// Flag in `nameAndFlags`: each character of the name takes two bytes.
    private static final int WIDE = 1;

    /// Flag in `nameAndFlags`: the data is `null`.
    private static final int NO_DATA = 2;

    private static final int FLAG_BITS = 2;

    /// The name's characters, then the data.
    private final byte[] content;

    /// The name's length in bytes, with the flags in the low bits.
    private final int nameAndFlags;

    private final ZnodeAcl acl;
    private final ZnodeChildren children;
    private final long czxid;
    private final long ctimeMs;

    /// Null if the znode is unchanged since its creation and has no children or owner.
    private final @Nullable ExtendedStat stat;

    /// The owner and the stat fields that change after creation.
    ///
    /// @param owner 0 for a persistent znode; the session id (positive) for an ephemeral one;
    ///     [#CONTAINER]; otherwise the negated TTL in ms
    private record ExtendedStat(
            long mzxid,
            long pzxid,
            long mtimeMs,
            long owner,
            int version,
            int aclVersion,
            int createdChildren) {}

    private Znode(
            byte[] content,
            int nameAndFlags,
            ZnodeAcl acl,
            ZnodeChildren children,
            long czxid,
            long ctimeMs,
            @Nullable ExtendedStat stat) {
        this.content = content;
        this.nameAndFlags = nameAndFlags;
        this.acl = acl;
        this.children = children;
        this.czxid = czxid;
        this.ctimeMs = ctimeMs;
        this.stat = stat;
    }

    /// A new znode without children.
    public static Znode created(
            String name, byte @Nullable [] data, ZnodeAcl acl, long owner, long zxid, long timeMs) {
        return of(
                name,
                data,
                acl,
                zxid,
                timeMs,
                new ExtendedStat(zxid, zxid, timeMs, owner, 0, 0, 0));
    }

    /// A znode read from a snapshot, still without children.
    public static Znode restored(
            String name,
            byte @Nullable [] data,
            ZnodeAcl acl,
            long owner,
            Stamps stamps,
            Versions versions) {
        return of(
                name,
                data,
                acl,
                stamps.czxid,
                stamps.ctimeMs,
                new ExtendedStat(
                        stamps.mzxid,
                        stamps.pzxid,
                        stamps.mtimeMs,
                        owner,
                        versions.data,
                        versions.acl,
                        versions.createdChildren));
    }

    private static Znode of(
            String name,
            byte @Nullable [] data,
            ZnodeAcl acl,
            long czxid,
            long ctimeMs,
            ExtendedStat stat) {
        boolean wide = isWide(name);
        byte[] nameBytes =
                name.getBytes(wide ? StandardCharsets.UTF_16BE : StandardCharsets.ISO_8859_1);
        boolean isDefault = stat.equals(new ExtendedStat(czxid, czxid, ctimeMs, 0, 0, 0, 0));
        return new Znode(
                concat(nameBytes, nameBytes.length, data),
                nameBytes.length << FLAG_BITS | (wide ? WIDE : 0) | (data == null ? NO_DATA : 0),
                acl,
                ZnodeChildren.NONE,
                czxid,
                ctimeMs,
                isDefault ? null : stat);
    }

    private static boolean isWide(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) > 0xFF) {
                return true;
            }
        }
        return false;
    }

    private static byte[] concat(byte[] content, int nameBytes, byte @Nullable [] data) {
        int length = data == null ? 0 : data.length;
        byte[] joined = Arrays.copyOf(content, nameBytes + length);
        if (data != null) {
            System.arraycopy(data, 0, joined, nameBytes, length);
        }
        return joined;
    }

    /// The zxids and times of a znode's stat.
    public record Stamps(long czxid, long mzxid, long pzxid, long ctimeMs, long mtimeMs) {}

    /// The version counters of a znode's stat.
    public record Versions(int data, int acl, int createdChildren) {}

    private Znode with(ZnodeAcl newAcl, ZnodeChildren newChildren, @Nullable ExtendedStat newStat) {
        return new Znode(content, nameAndFlags, newAcl, newChildren, czxid, ctimeMs, newStat);
    }

    Znode with(ZnodeChildren updated) {
        return with(acl, updated, stat);
    }

    /// Returns a copy with a child added at `zxid`.
    Znode withChildCreated(Znode child, long zxid) {
        return with(acl, children.with(child), statAfterChildChange(zxid, createdChildren() + 1));
    }

    /// Returns a copy with a child deleted at `zxid`.
    Znode withChildDeleted(String child, long zxid) {
        return with(acl, children.without(child), statAfterChildChange(zxid, createdChildren()));
    }

    private ExtendedStat statAfterChildChange(long pzxid, int createdChildren) {
        return new ExtendedStat(
                mzxid(), pzxid, mtimeMs(), owner(), version(), aclVersion(), createdChildren);
    }

    Znode withData(byte @Nullable [] updated, int newVersion, long zxid, long timeMs) {
        int bytes = nameBytes();
        return new Znode(
                concat(content, bytes, updated),
                bytes << FLAG_BITS | nameAndFlags & WIDE | (updated == null ? NO_DATA : 0),
                acl,
                children,
                czxid,
                ctimeMs,
                new ExtendedStat(
                        zxid,
                        pzxid(),
                        timeMs,
                        owner(),
                        newVersion,
                        aclVersion(),
                        createdChildren()));
    }

    /// Returns a copy with new data and unchanged versions and timestamps, for data that the server
    /// maintains.
    Znode withInternalData(byte[] internalData) {
        return withData(internalData, version(), mzxid(), mtimeMs());
    }

    Znode withAcl(ZnodeAcl updated, int newVersion) {
        return with(
                updated,
                children,
                new ExtendedStat(
                        mzxid(),
                        pzxid(),
                        mtimeMs(),
                        owner(),
                        version(),
                        newVersion,
                        createdChildren()));
    }

    boolean hasExtendedStat() {
        return stat != null;
    }

    int nameBytes() {
        return nameAndFlags >>> FLAG_BITS;
    }

    /// Returns the last segment of the path; empty for the root.
    public String name() {
        return new String(
                content,
                0,
                nameBytes(),
                (nameAndFlags & WIDE) == 0
                        ? StandardCharsets.ISO_8859_1
                        : StandardCharsets.UTF_16BE);
    }

    /// Compares the name with the substring of `path` between `from` and `to`, in string order.
    int compareName(String path, int from, int to) {
        boolean wide = (nameAndFlags & WIDE) != 0;
        int length = wide ? nameBytes() >> 1 : nameBytes();
        int common = Math.min(length, to - from);
        for (int i = 0; i < common; i++) {
            int c =
                    wide
                            ? (content[2 * i] & 0xFF) << Byte.SIZE | content[2 * i + 1] & 0xFF
                            : content[i] & 0xFF;
            int difference = c - path.charAt(from + i);
            if (difference != 0) {
                return difference;
            }
        }
        return length - (to - from);
    }

    /// Reads the data in place. It must not modify the array.
    @FunctionalInterface
    public interface DataReader<T> {

        /// @param from the index of the first byte
        /// @param length the number of bytes
        T read(byte[] bytes, int from, int length);
    }

    /// Reads the data without copying it. See [#hasData].
    public <T> T readData(DataReader<T> reader) {
        return reader.read(content, nameBytes(), dataLength());
    }

    /// Returns false if a client set the data to `null`.
    public boolean hasData() {
        return (nameAndFlags & NO_DATA) == 0;
    }

    /// Returns a copy of the data, or `null` if a client set it to `null`.
    public byte @Nullable [] data() {
        return hasData() ? Arrays.copyOfRange(content, nameBytes(), content.length) : null;
    }

    /// Returns the size of the data in bytes.
    public int dataLength() {
        return content.length - nameBytes();
    }

    public ZnodeAcl acl() {
        return acl;
    }

    public ZnodeChildren children() {
        return children;
    }

    /// The zxid of the znode's creation.
    public long czxid() {
        return czxid;
    }

    /// The zxid of the last data change.
    public long mzxid() {
        return stat == null ? czxid : stat.mzxid;
    }

    /// The zxid of the last creation or deletion of a child.
    public long pzxid() {
        return stat == null ? czxid : stat.pzxid;
    }

    public long ctimeMs() {
        return ctimeMs;
    }

    public long mtimeMs() {
        return stat == null ? ctimeMs : stat.mtimeMs;
    }

    /// The number of data changes.
    public int version() {
        return stat == null ? 0 : stat.version;
    }

    /// The number of ACL changes.
    public int aclVersion() {
        return stat == null ? 0 : stat.aclVersion;
    }

    public int createdChildren() {
        return stat == null ? 0 : stat.createdChildren;
    }

    /// The number of child creations and deletions: ZooKeeper's `cversion`.
    public int childVersion() {
        return 2 * createdChildren() - children.size();
    }

    /// The encoded owner as stored in snapshots, see [ExtendedStat].
    public long owner() {
        return stat == null ? 0 : stat.owner;
    }

    /// The owning session of an ephemeral znode, otherwise 0.
    public long session() {
        return Math.max(0, owner());
    }

    public boolean isContainer() {
        return owner() == CONTAINER;
    }

    /// The TTL in ms, after which an unmodified, childless znode is deleted; 0 if it has none.
    public long ttlMs() {
        long owner = owner();
        return owner < 0 && owner != CONTAINER ? -owner : 0;
    }
}
