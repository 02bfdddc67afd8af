package io.mainstay.coordination.tree;

import io.mainstay.common.Check;

import java.util.ArrayList;
import java.util.List;

/// Builds a tree from znodes in the order of [ZnodeTree#walk]. Each list of children is built once,
/// when it is complete.
public final class TreeBuilder {

    /// A znode whose children are still being added.
    private static final class OpenZnode {
        private final int pathLength;
        private final Znode node;
        private final List<Znode> children = new ArrayList<>();
        private String lastName = "";

        OpenZnode(int pathLength, Znode node) {
            this.pathLength = pathLength;
            this.node = node;
        }

        Znode complete() {
            return children.isEmpty() ? node : node.with(ZnodeChildren.ofSorted(children));
        }
    }

    /// The znodes from the root to the last one added.
    private final List<OpenZnode> stack = new ArrayList<>();

    /// Path of the last znode, empty for the root. A path for each ancestor would take memory
    /// quadratic in the depth.
    private final StringBuilder lastPath = new StringBuilder();

    private long count;
    private long dataBytes;
    private long heapBytes;
    private long digest;

    /// Adds a znode and returns its path.
    ///
    /// @param depth 0 for the root, which must be first; the parent is the last znode added at
    ///     `depth - 1`
    /// @param node a znode without children
    /// @throws io.mainstay.common.Check.InvariantViolation if the znode has no parent, or its name does not
    ///     sort after that of its previous sibling
    public String add(int depth, Znode node) {
        Check.that(
                depth == 0 ? count == 0 : depth > 0 && depth <= stack.size(),
                "Znode at depth %d is out of place",
                depth);
        String path = depth == 0 ? ZnodePath.ROOT : descend(depth, node.name());
        stack.add(new OpenZnode(lastPath.length(), node));
        count++;
        dataBytes += node.dataLength();
        heapBytes += ZnodeSize.of(path, node);
        digest += ZnodeDigest.of(path, node);
        return path;
    }

    private String descend(int depth, String name) {
        completeFrom(depth);
        OpenZnode parent = stack.getLast();
        lastPath.setLength(parent.pathLength);
        Check.that(
                name.compareTo(parent.lastName) > 0, "Children of '%s' are not in order", lastPath);
        parent.lastName = name;
        return lastPath.append('/').append(name).toString();
    }

    private void completeFrom(int depth) {
        while (stack.size() > depth) {
            Znode completed = stack.removeLast().complete();
            stack.getLast().children.add(completed);
        }
    }

    /// Builds the tree from the added znodes, which must include the root.
    ///
    /// @param zxid the zxid of the tree's last change
    public ZnodeTree build(long zxid) {
        Check.that(count > 0, "The tree has no root");
        completeFrom(1);
        return new ZnodeTree(
                stack.getFirst().complete(), zxid, count, dataBytes, heapBytes, digest);
    }
}
