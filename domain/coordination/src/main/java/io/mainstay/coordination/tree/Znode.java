package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// One node of the tree with its children. Immutable.
///
/// A tree may have millions of them, and most were made once and never changed. So name and data lie in one array, and what only some znodes have in an object of
/// its own.
///
/// `createdChildren` counts every child that was ever made here: it numbers sequential children and never goes back. ZooKeeper's `cversion` follows from it.
public final class Znode {

    /// The owner of a container: a znode that goes when its last child has gone.
    public static final long CONTAINER = Long.MIN_VALUE;

    /// The longest time to live: 2^40 - 1 ms, some 34 years.
    public static final long MAX_TTL_MS = (1L << 40) - 1;

    /// Behind the length of the name: each of its characters takes two bytes.
    private static final int WIDE = 1;

    /// Behind the length of the name: the data is `null`.
    private static final int NO_DATA = 2;

    private static final int FLAG_BITS = 2;

    /// The name's characters, then the data.
    private final byte[] content;

    /// The bytes of the name with the flags behind them.
    private final int nameAndFlags;

    private final ZnodeAcl acl;
    private final ZnodeChildren children;
    private final long czxid;
    private final long ctimeMs;

    /// Null: as it was made, without children and owner.
    private final @Nullable ExtendedStat stat;

    /// What happened to a znode since it was made, and who owns it.
    ///
    /// @param owner 0: lives until it is deleted; positive: the session whose end it ends with; [#CONTAINER]; otherwise minus its time to live in ms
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
            String name,
            byte @Nullable [] data,
            ZnodeAcl acl,
            long owner,
            long zxid,
            long timeMs) {
        return of(name, data, acl, zxid, timeMs, new ExtendedStat(zxid, zxid, timeMs, owner, 0, 0, 0));
    }

    /// A znode as a snapshot has it, still without children.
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

    /// When a znode changed.
    public record Stamps(long czxid, long mzxid, long pzxid, long ctimeMs, long mtimeMs) {}

    /// How often.
    public record Versions(int data, int acl, int createdChildren) {}

    private Znode with(ZnodeAcl newAcl, ZnodeChildren newChildren, @Nullable ExtendedStat newStat) {
        return new Znode(content, nameAndFlags, newAcl, newChildren, czxid, ctimeMs, newStat);
    }

    Znode with(ZnodeChildren updated) {
        return with(acl, updated, stat);
    }

    /// With one more child, made at `zxid`.
    Znode withChildCreated(Znode child, long zxid) {
        return with(acl, children.with(child), statAfterChildChange(zxid, createdChildren() + 1));
    }

    /// Without a child, deleted at `zxid`.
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

    /// Other data, and nothing else changed: what the tree itself notes in it.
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

    private int nameBytes() {
        return nameAndFlags >>> FLAG_BITS;
    }

    /// The last part of its path; empty for the root.
    public String name() {
        return new String(
                content,
                0,
                nameBytes(),
                (nameAndFlags & WIDE) == 0
                        ? StandardCharsets.ISO_8859_1
                        : StandardCharsets.UTF_16BE);
    }

    /// Compares the name with that between `from` and `to`, as strings are compared.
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

    /// Takes the data where it lies: it is not to be changed.
    @FunctionalInterface
    public interface DataReader<T> {

        /// @param from index of the first byte
        /// @param length bytes
        T read(byte[] bytes, int from, int length);
    }

    /// The data without a copy of it. See [#hasData].
    public <T> T readData(DataReader<T> reader) {
        return reader.read(content, nameBytes(), dataLength());
    }

    /// False: a client wrote `null` as its data.
    public boolean hasData() {
        return (nameAndFlags & NO_DATA) == 0;
    }

    /// A copy; `null` is what a client wrote as such.
    public byte @Nullable [] data() {
        return hasData() ? Arrays.copyOfRange(content, nameBytes(), content.length) : null;
    }

    /// Bytes.
    public int dataLength() {
        return content.length - nameBytes();
    }

    public ZnodeAcl acl() {
        return acl;
    }

    public ZnodeChildren children() {
        return children;
    }

    /// zxid of its creation.
    public long czxid() {
        return czxid;
    }

    /// zxid of the last change of its data.
    public long mzxid() {
        return stat == null ? czxid : stat.mzxid;
    }

    /// zxid of the last child that came or went.
    public long pzxid() {
        return stat == null ? czxid : stat.pzxid;
    }

    public long ctimeMs() {
        return ctimeMs;
    }

    public long mtimeMs() {
        return stat == null ? ctimeMs : stat.mtimeMs;
    }

    /// How often its data changed.
    public int version() {
        return stat == null ? 0 : stat.version;
    }

    /// How often its access list changed.
    public int aclVersion() {
        return stat == null ? 0 : stat.aclVersion;
    }

    public int createdChildren() {
        return stat == null ? 0 : stat.createdChildren;
    }

    /// Children that came and went, as ZooKeeper counts them.
    public int childVersion() {
        return 2 * createdChildren() - children.size();
    }

    /// The owner as snapshots keep it, see [#restored].
    public long owner() {
        return stat == null ? 0 : stat.owner;
    }

    /// The session whose end it ends with, or 0.
    public long session() {
        return Math.max(0, owner());
    }

    public boolean isContainer() {
        return owner() == CONTAINER;
    }

    /// Time to live in ms without change and children; 0: for ever.
    public long ttlMs() {
        long owner = owner();
        return owner < 0 && owner != CONTAINER ? -owner : 0;
    }
}
