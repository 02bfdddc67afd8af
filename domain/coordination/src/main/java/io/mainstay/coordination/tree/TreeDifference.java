package io.mainstay.coordination.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Computes the changes between a tree and a later one that a snapshot replaced it with, when the
/// actual changes are unknown. Znodes that were created and deleted in between are not reported.
final class TreeDifference {

    private final ZnodeTree oldTree;
    private final ZnodeTree newTree;
    private final List<TreeChange> changes = new ArrayList<>();

    /// Subtrees that are in both trees and have not been compared yet.
    private final ArrayDeque<Pair> pending = new ArrayDeque<>();

    private record Pair(String path, Znode before, Znode now) {}

    private TreeDifference(ZnodeTree oldTree, ZnodeTree newTree) {
        this.oldTree = oldTree;
        this.newTree = newTree;
    }

    /// Returns the changes in zxid order, as far as the znodes' stats reveal it. Visits every
    /// znode.
    static List<TreeChange> between(ZnodeTree before, ZnodeTree now) {
        TreeDifference difference = new TreeDifference(before, now);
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
                                addDeletions(
                                        ZnodePath.child(path, child.name()), child, now.pzxid());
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
                                // This call does not recurse further, and keeps the leaves of a
                                // wide tree off the stack.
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
            add(TreeChange.Kind.DELETED, cursor.path(), node, zxid);
        }
        Collections.reverse(changes.subList(first, changes.size()));
    }

    private void addCreations(String path, Znode top) {
        TreeCursor cursor = new TreeCursor(path, top);
        for (Znode node = cursor.next(); node != null; node = cursor.next()) {
            add(TreeChange.Kind.CREATED, cursor.path(), node, node.czxid());
        }
    }

    /// Adds a creation or deletion, with the latest known ACL of the parent.
    private void add(TreeChange.Kind kind, String path, Znode node, long zxid) {
        String parentPath = ZnodePath.parent(path);
        Znode parent = newTree.find(parentPath);
        if (parent == null) {
            parent = oldTree.find(parentPath);
        }
        changes.add(new TreeChange(kind, path, node, zxid, parent == null ? null : parent.acl()));
    }
}
