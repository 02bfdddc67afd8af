package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/// Iterates over a znode and its descendants: parents before children, siblings by name.
///
/// Clients control the depth of a tree, so the cursor keeps its position on the heap and holds one
/// path at a time. Not thread-safe.
public final class TreeCursor {

    /// An ancestor of the current znode, and the position among its children.
    private static final class Level {
        private final Znode parent;
        private final int pathLength;
        private final ArrayDeque<Znode> page = new ArrayDeque<>(1);

        /// Name of the last child that was read into [#page], or skipped.
        private String lastName;

        Level(Znode parent, int pathLength, String lastName) {
            this.parent = parent;
            this.pathLength = pathLength;
            this.lastName = lastName;
        }

        @Nullable Znode nextChild() {
            if (page.isEmpty()
                    && parent.children().forEachAfter(lastName, ZnodeChildren.MAX_WIDTH, page::add)
                            > 0) {
                lastName = page.getLast().name();
            }
            return page.poll();
        }
    }

    private final ArrayDeque<Level> levels = new ArrayDeque<>();

    /// Empty for the root.
    private final StringBuilder path;

    /// The znode that the iteration starts with, until it has been returned.
    private @Nullable Znode first;

    private int depth;

    /// Starts with `top`, whose path is `topPath`.
    public TreeCursor(String topPath, Znode top) {
        this.path = new StringBuilder(topPath.equals(ZnodePath.ROOT) ? "" : topPath);
        this.first = top;
    }

    /// Resumes an iteration over `top` after the path `after`, which need not exist any more.
    ///
    /// @param after `topPath` or a path below it
    public static TreeCursor after(String topPath, Znode top, String after) {
        TreeCursor cursor = new TreeCursor(topPath, top);
        cursor.first = null;
        int start = cursor.path.length();
        cursor.path.append(after, start, after.length());
        for (Znode at = top; at != null; ) {
            int slash = after.indexOf('/', start + 1);
            int end = slash < 0 ? after.length() : slash;
            String name = start < end ? after.substring(start + 1, end) : "";
            cursor.levels.push(new Level(at, start, name));
            at = name.isEmpty() ? null : at.children().get(name);
            start = end;
        }
        return cursor;
    }

    /// Returns the next znode, or `null` at the end.
    public @Nullable Znode next() {
        Znode node = first;
        first = null;
        while (node == null && !levels.isEmpty()) {
            Level level = levels.getFirst();
            node = level.nextChild();
            if (node == null) {
                levels.pop();
            } else {
                path.setLength(level.pathLength);
                path.append('/').append(node.name());
            }
        }
        depth = levels.size();
        if (node != null && !node.children().isEmpty()) {
            levels.push(new Level(node, path.length(), ""));
        }
        return node;
    }

    /// Path of the znode that [#next] returned last.
    public String path() {
        return path.isEmpty() ? ZnodePath.ROOT : path.toString();
    }

    /// Returns the depth of that znode below the starting znode.
    public int depth() {
        return depth;
    }
}
