package io.mainstay.coordination.tree;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/// Collects changes that together produce one new tree. Discarding the edit rolls them back. All
/// changes have the same zxid and time.
///
/// The caller must validate each change first; an invalid one is a broken invariant here.
public final class TreeEdit {

    private final long zxid;
    private final long timeMs;
    private final List<TreeChange> changes = new ArrayList<>();
    private Znode root;
    private long count;
    private long dataBytes;
    private long heapBytes;
    private long digest;

    /// @param zxid the zxid of the changes, greater than that of `base`
    public TreeEdit(ZnodeTree base, long zxid, long timeMs) {
        this.zxid = zxid;
        this.timeMs = timeMs;
        this.root = base.root();
        this.count = base.count();
        this.dataBytes = base.dataBytes();
        this.heapBytes = base.heapBytes();
        this.digest = base.digest();
    }

    public @Nullable Znode find(String path) {
        return ZnodeTree.find(root, path);
    }

    /// See [ZnodeTree#walk]. Changes made during the walk are not visited.
    public void walk(String path, BiConsumer<String, Znode> action) {
        tree().walk(path, action);
    }

    private Znode requireZnode(String path) {
        return Check.present(find(path), "No znode at %s", path);
    }

    /// @param owner see [Znode#owner]
    public Znode create(String path, byte @Nullable [] data, ZnodeAcl acl, long owner) {
        Znode node = Znode.created(ZnodePath.name(path), data, acl, owner, zxid, timeMs);
        String parentPath = ZnodePath.parent(path);
        Znode parent = requireZnode(parentPath);
        replace(parentPath, parent, parent.withChildCreated(node, zxid));
        count++;
        dataBytes += node.dataLength();
        heapBytes += ZnodeSize.of(path, node);
        digest += ZnodeDigest.of(path, node);
        changes.add(new TreeChange(TreeChange.Kind.CREATED, path, node, zxid, parent.acl()));
        return node;
    }

    /// Stores a znode with the stat that it has, and leaves its parent's stat alone. If one exists
    /// at that path, it is replaced and its children stay.
    public void put(String path, Znode node) {
        Znode before = find(path);
        dataBytes += node.dataLength() - (before == null ? 0 : before.dataLength());
        if (before == null) {
            root = copyPath(root, path, node);
            count++;
            heapBytes += ZnodeSize.of(path, node);
            digest += ZnodeDigest.of(path, node);
            ZnodeAcl parentAcl = requireZnode(ZnodePath.parent(path)).acl();
            changes.add(new TreeChange(TreeChange.Kind.CREATED, path, node, zxid, parentAcl));
            return;
        }
        replace(path, before, node.with(before.children()));
        if (before.mzxid() != node.mzxid() || !Arrays.equals(before.data(), node.data())) {
            changes.add(new TreeChange(TreeChange.Kind.DATA, path, node, zxid));
        }
    }

    public void delete(String path) {
        Znode node = requireZnode(path);
        Check.that(node.children().isEmpty(), "Znode %s has children", path);
        String parentPath = ZnodePath.parent(path);
        Znode parent = requireZnode(parentPath);
        replace(parentPath, parent, parent.withChildDeleted(node.name(), zxid));
        count--;
        dataBytes -= node.dataLength();
        heapBytes -= ZnodeSize.of(path, node);
        digest -= ZnodeDigest.of(path, node);
        changes.add(new TreeChange(TreeChange.Kind.DELETED, path, node, zxid, parent.acl()));
    }

    public Znode setData(String path, byte @Nullable [] data, int version) {
        Znode before = requireZnode(path);
        Znode node = before.withData(data, version, zxid, timeMs);
        dataBytes += node.dataLength() - before.dataLength();
        replace(path, before, node);
        changes.add(new TreeChange(TreeChange.Kind.DATA, path, node, zxid));
        return node;
    }

    public Znode setAcl(String path, ZnodeAcl acl, int version) {
        Znode before = requireZnode(path);
        Znode node = before.withAcl(acl, version);
        replace(path, before, node);
        return node;
    }

    /// Sets data that the server maintains, such as quota usage. Triggers no watches.
    public void setInternalData(String path, byte[] data) {
        Znode before = requireZnode(path);
        Znode node = before.withInternalData(data);
        dataBytes += node.dataLength() - before.dataLength();
        replace(path, before, node);
    }

    private void replace(String path, Znode before, Znode node) {
        heapBytes += ZnodeSize.of(path, node) - ZnodeSize.of(path, before);
        digest += ZnodeDigest.of(path, node) - ZnodeDigest.of(path, before);
        root = path.length() == 1 ? node : copyPath(root, path, node);
    }

    /// Copies the ancestors of `path`, from the parent up, and returns the new root.
    private static Znode copyPath(Znode root, String path, Znode node) {
        List<Znode> ancestors = new ArrayList<>();
        ancestors.add(root);
        int start = 1;
        for (int end = path.indexOf('/', start); end >= 0; end = path.indexOf('/', start)) {
            Znode child = ancestors.getLast().children().find(path, start, end);
            ancestors.add(Check.present(child, "An ancestor of %s is missing", path));
            start = end + 1;
        }
        Znode changed = node;
        while (!ancestors.isEmpty()) {
            Znode parent = ancestors.removeLast();
            changed = parent.with(parent.children().with(changed));
        }
        return changed;
    }

    /// Returns the number of znodes, including the root.
    public long count() {
        return count;
    }

    /// Returns the changes that can trigger watches, in order.
    public List<TreeChange> changes() {
        return changes;
    }

    public ZnodeTree tree() {
        return new ZnodeTree(root, zxid, count, dataBytes, heapBytes, digest);
    }
}
