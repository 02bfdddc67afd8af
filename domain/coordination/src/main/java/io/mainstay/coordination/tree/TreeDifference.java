package io.mainstay.coordination.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Finds changes that lead from one tree to a later one that was not made from it: a snapshot took its place, and nobody knows any more what happened in between.
/// What came and went meanwhile is not among them.
final class TreeDifference {

    private final List<TreeChange> changes = new ArrayList<>();

    /// Subtrees that are in both trees and have not been compared yet.
    private final ArrayDeque<Pair> pending = new ArrayDeque<>();

    private record Pair(String path, Znode before, Znode now) {}

    private TreeDifference() {}

    /// In the order in which they happened, as far as znodes tell. Looks at every znode.
    static List<TreeChange> between(ZnodeTree before, ZnodeTree now) {
        TreeDifference difference = new TreeDifference();
        difference.pending.push(new Pair(ZnodePath.ROOT, before.root(), now.root()));
        while (!difference.pending.isEmpty()) {
            Pair next = difference.pending.pop();
            difference.compare(next.path, next.before, next.now);
        }
        difference.changes.sort(Comparator.comparingLong(TreeChange::zxid));
        return difference.changes;
    }

    private void compare(String path, Znode before, Znode now) {
        if (before.czxid() != now.czxid()) {
            addDeletions(path, before, now.czxid());
            addCreations(path, now);
            return;
        }
        if (before.mzxid() != now.mzxid()) {
            changes.add(new TreeChange(TreeChange.Kind.DATA, path, now, now.mzxid()));
        }
        before.children()
                .forEach(
                        child -> {
                            if (now.children().get(child.name()) == null) {
                                addDeletions(ZnodePath.child(path, child.name()), child, now.pzxid());
                            }
                        });
        now.children()
                .forEach(
                        child -> {
                            String at = ZnodePath.child(path, child.name());
                            Znode old = before.children().get(child.name());
                            if (old == null) {
                                addCreations(at, child);
                            } else if (old.children().isEmpty() && child.children().isEmpty()) {
                                // Goes no deeper, and keeps the leaves of a wide tree off the
                                // stack.
                                compare(at, old, child);
                            } else {
                                pending.push(new Pair(at, old, child));
                            }
                        });
    }

    /// Adds children before their parents.
    private void addDeletions(String path, Znode top, long zxid) {
        int first = changes.size();
        TreeCursor cursor = new TreeCursor(path, top);
        for (Znode node = cursor.next(); node != null; node = cursor.next()) {
            changes.add(new TreeChange(TreeChange.Kind.DELETED, cursor.path(), node, zxid));
        }
        Collections.reverse(changes.subList(first, changes.size()));
    }

    private void addCreations(String path, Znode top) {
        TreeCursor cursor = new TreeCursor(path, top);
        for (Znode node = cursor.next(); node != null; node = cursor.next()) {
            changes.add(new TreeChange(TreeChange.Kind.CREATED, cursor.path(), node, node.czxid()));
        }
    }
}
