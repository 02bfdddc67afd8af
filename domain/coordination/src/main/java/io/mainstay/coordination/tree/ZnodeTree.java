package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BiConsumer;

/// All znodes at one moment.
///
/// @param zxid number of the last change
/// @param count znodes, the root included
/// @param dataBytes of all of them
/// @param digest a sum over all znodes, equal on every member
public record ZnodeTree(Znode root, long zxid, long count, long dataBytes, long digest) {

    /// The tree that a new cluster begins with: the root and what the tree itself keeps. Nobody made that, so it takes no numbers from sequential children.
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

    /// The znode with exactly that path; none if the path is no good.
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

    /// Changes that lead here from an earlier tree which this one was not made from. Looks at every znode of both.
    public List<TreeChange> changesSince(ZnodeTree before) {
        return TreeDifference.between(before, this);
    }

    /// Hands over `path`, its znode and all below it, parents before their children and these in the order of names.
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
