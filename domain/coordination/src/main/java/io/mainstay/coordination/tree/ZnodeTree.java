package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/// An immutable version of the whole znode tree.
///
/// @param zxid the zxid of the last change
/// @param count the number of znodes, including the root
/// @param dataBytes the total size of the znodes' data
/// @param heapBytes the estimated heap of the znodes, see [ZnodeSize]
/// @param digest the sum of the znodes' hashes, equal on every replica
public record ZnodeTree(
        Znode root, long zxid, long count, long dataBytes, long heapBytes, long digest) {

    /// The number of znodes in the [#empty] tree.
    public static final int SYSTEM_ZNODES = 4;

    private static final String INTERNAL_PARENT = "/mainstay";
    private static final List<String> INTERNAL_ROOTS =
            List.of(INTERNAL_PARENT + "/cache", INTERNAL_PARENT + "/gateway");

    /// Returns the initial tree of a new cluster: the root and the system znodes. They do not count
    /// as created children, so they use up no sequence numbers.
    public static ZnodeTree empty() {
        TreeBuilder tree = new TreeBuilder();
        tree.add(0, systemZnode(ZnodePath.ROOT));
        tree.add(1, systemZnode(ZnodePath.SYSTEM));
        tree.add(2, systemZnode(ZnodePath.CONFIG));
        tree.add(2, systemZnode(ZnodePath.QUOTA));
        return tree.build(0);
    }

    private static Znode systemZnode(String path) {
        return Znode.created(ZnodePath.name(path), new byte[0], ZnodeAcl.OPEN, 0, 0, 0);
    }

    public ZnodeTree withZxid(long newZxid) {
        return new ZnodeTree(root, newZxid, count, dataBytes, heapBytes, digest);
    }

    /// Returns the znode at exactly this path, or `null` if it does not exist or the path is
    /// invalid.
    public @Nullable Znode find(String path) {
        return find(root, path);
    }

    static @Nullable Znode find(Znode root, String path) {
        if (path.equals(ZnodePath.ROOT)) {
            return root;
        }
        @Nullable Znode at = path.isEmpty() || path.charAt(0) != '/' ? null : root;
        for (int start = 1; at != null && start <= path.length(); ) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            at = at.children().find(path, start, end);
            start = end + 1;
        }
        return at;
    }

    /// Counts the znodes that Mainstay keeps for caches and the gateway, which are deleted with their
    /// namespace. Visits each of them.
    public long countInternal() {
        long[] count = {0};
        INTERNAL_ROOTS.forEach(path -> walk(path, (_, _) -> count[0]++));
        long roots = INTERNAL_ROOTS.stream().map(this::find).filter(Objects::nonNull).count();
        boolean isParentInternal =
                find(INTERNAL_PARENT) instanceof Znode parent
                        && parent.dataLength() == 0
                        && parent.children().size() == roots;
        return count[0] + (isParentInternal ? 1 : 0);
    }

    /// Computes the changes from an earlier tree that this one was not derived from. Visits every
    /// znode of both.
    public List<TreeChange> changesSince(ZnodeTree before) {
        return TreeDifference.between(before, this);
    }

    /// Visits the znode at `path` and its descendants: parents before children, siblings by name.
    public void walk(String path, BiConsumer<String, Znode> action) {
        Znode from = find(path);
        if (from == null) {
            return;
        }
        TreeCursor cursor = new TreeCursor(path, from);
        for (Znode node = cursor.next(); node != null; node = cursor.next()) {
            action.accept(cursor.path(), node);
        }
    }
}
