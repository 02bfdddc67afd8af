package io.mainstay.coordination.watch;

import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.TreeListener;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The tree that readers see, and who is told when it changes.
///
/// A plain read takes the tree by one reference and no lock. Who reads and watches holds a lock for that moment, as does the thread that shows a change: so a watch is
/// set on just the tree that was read, and tells of every change after it. Watchers hear of a change before the tree that has it is shown.
///
/// Thread-safe.
public final class WatchManager implements TreeListener {

    private final Object lock = new Object();

    /// Guarded by [#lock].
    private final WatchTable table = new WatchTable();

    private volatile ZnodeTree tree = ZnodeTree.empty();

    /// Of a change that a client has heard of, perhaps before it was shown.
    private final AtomicLong notifiedZxid = new AtomicLong();

    /// The tree of this moment. It has every change that a client [has heard of][#notifiedZxid].
    public ZnodeTree tree() {
        long minZxid = notifiedZxid.get();
        ZnodeTree current = tree;
        if (current.zxid() >= minZxid) {
            return current;
        }
        // Whoever tells of a change shows it before it leaves.
        synchronized (lock) {
            return tree;
        }
    }

    /// A client is about to be told of a change: from now on nobody reads what was before it. Does not wait until all watchers have their notes.
    ///
    /// @param zxid of a [WatchEvent]
    public void markNotified(long zxid) {
        if (zxid > notifiedZxid.get()) {
            notifiedZxid.accumulateAndGet(zxid, Math::max);
        }
    }

    @Override
    public void onChanged(ZnodeTree current, List<TreeChange> changes) {
        synchronized (lock) {
            if (table.count() > 0) {
                for (TreeChange change : changes) {
                    fireWatches(current, change);
                }
            }
            tree = current;
        }
    }

    /// Who watches is told of what is different: a member that was behind, or failed, gets a snapshot while its clients stay.
    @Override
    public void onReplaced(ZnodeTree current) {
        // Outside of the lock as a rule, since it takes long; this thread alone shows trees.
        @Nullable List<TreeChange> changes = pathCount() > 0 ? current.changesSince(tree) : null;
        synchronized (lock) {
            if (changes == null) {
                changes = table.count() == 0 ? List.of() : current.changesSince(tree);
            }
            onChanged(current, changes);
            notifiedZxid.accumulateAndGet(current.zxid(), Math::min);
        }
    }

    private void fireWatches(ZnodeTree current, TreeChange change) {
        String path = change.path();
        switch (change.kind()) {
            case CREATED -> {
                fireDataWatches(event(WatchEvent.Kind.CREATED, path, change), 0);
                fireChildWatches(current, path, change.zxid());
            }
            case DELETED -> {
                fireDataWatches(event(WatchEvent.Kind.DELETED, path, change), WatchKind.CHILDREN.bit);
                fireChildWatches(current, path, change.zxid());
            }
            case DATA -> fireDataWatches(event(WatchEvent.Kind.DATA_CHANGED, path, change), 0);
        }
    }

    private static WatchEvent event(WatchEvent.Kind kind, String path, TreeChange change) {
        return new WatchEvent(kind, path, change.zxid(), change.node().acl());
    }

    private void fireChildWatches(ZnodeTree current, String path, long zxid) {
        String parent = ZnodePath.parent(path);
        Znode node = table.count(parent) == 0 ? null : current.find(parent);
        // A parent that went as well was told of that.
        if (node != null) {
            WatchEvent event =
                    new WatchEvent(WatchEvent.Kind.CHILDREN_CHANGED, parent, zxid, node.acl());
            int oneShotKinds = WatchKind.CHILDREN.bit;
            table.fire(
                    parent,
                    oneShotKinds | WatchKind.PERSISTENT.bit,
                    oneShotKinds,
                    watcher -> watcher.onEvent(event));
        }
    }

    /// Who watches the data of the path, and recursive watches above it; each of them once.
    ///
    /// @param extraKinds kinds that are told as well, and are over then
    private void fireDataWatches(WatchEvent event, int extraKinds) {
        int oneShotKinds = WatchKind.DATA.bit | extraKinds;
        int matchingKinds = oneShotKinds | WatchKind.PERSISTENT.bit | WatchKind.RECURSIVE.bit;
        if (!table.hasRecursive()) {
            table.fire(event.path(), matchingKinds, oneShotKinds, watcher -> watcher.onEvent(event));
            return;
        }
        Set<ZnodeWatcher> notified = new HashSet<>();
        Consumer<ZnodeWatcher> notifier =
                watcher -> {
                    if (notified.add(watcher)) {
                        watcher.onEvent(event);
                    }
                };
        table.fire(event.path(), matchingKinds, oneShotKinds, notifier);
        for (String at = event.path(); at.length() > 1; ) {
            at = ZnodePath.parent(at);
            table.fire(at, WatchKind.RECURSIVE.bit, 0, notifier);
        }
    }

    /// Reads a znode and watches its data if it is there.
    ///
    /// @param canRead whether the reader may see the znode: otherwise nothing is watched
    /// @return the tree that the watch begins at
    public ZnodeTree readData(String path, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        return read(path, watcher, WatchKind.DATA, false, canRead);
    }

    /// Watches whether a znode comes, goes or gets other data.
    public ZnodeTree exists(String path, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        return read(path, watcher, WatchKind.DATA, true, canRead);
    }

    /// Reads the children of a znode and watches them if it is there.
    public ZnodeTree readChildren(String path, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        return read(path, watcher, WatchKind.CHILDREN, false, canRead);
    }

    private ZnodeTree read(
            String path, ZnodeWatcher watcher, WatchKind kind, boolean watchIfAbsent, Predicate<Znode> canRead) {
        synchronized (lock) {
            ZnodeTree current = tree;
            Znode node = current.find(path);
            if (node == null ? watchIfAbsent : canRead.test(node)) {
                table.add(path, watcher, kind);
            }
            return current;
        }
    }

    /// Adds a watch that stays until it is removed.
    ///
    /// @param kind [WatchKind#PERSISTENT] or [WatchKind#RECURSIVE]
    /// @return the tree that the watch begins at
    public ZnodeTree add(String path, WatchKind kind, ZnodeWatcher watcher) {
        synchronized (lock) {
            table.add(path, watcher, kind);
            return tree;
        }
    }

    /// What a client that comes back wants to be told of, in its own words.
    ///
    /// @param lastSeenZxid the last zxid that the client knows
    /// @param data znodes that were there
    /// @param exists znodes that were absent
    public record ResumedWatches(
            long lastSeenZxid,
            List<String> data,
            List<String> exists,
            List<String> children,
            List<String> persistent,
            List<String> recursive) {}

    /// Sets the watches of a client that comes back. What changed since is told at once, with zxid -1, before this returns.
    public ZnodeTree restoreWatches(ResumedWatches resumed, ZnodeWatcher watcher) {
        synchronized (lock) {
            ZnodeTree current = tree;
            for (String path : resumed.data) {
                Znode node = current.find(path);
                if (node == null) {
                    notifyMissed(WatchEvent.Kind.DELETED, path, watcher);
                } else if (node.mzxid() > resumed.lastSeenZxid) {
                    notifyMissed(WatchEvent.Kind.DATA_CHANGED, path, watcher);
                } else {
                    table.add(path, watcher, WatchKind.DATA);
                }
            }
            for (String path : resumed.exists) {
                Znode node = current.find(path);
                if (node == null) {
                    table.add(path, watcher, WatchKind.DATA);
                } else {
                    notifyMissed(WatchEvent.Kind.CREATED, path, watcher);
                }
            }
            for (String path : resumed.children) {
                Znode node = current.find(path);
                if (node == null) {
                    notifyMissed(WatchEvent.Kind.DELETED, path, watcher);
                } else if (node.pzxid() > resumed.lastSeenZxid) {
                    notifyMissed(WatchEvent.Kind.CHILDREN_CHANGED, path, watcher);
                } else {
                    table.add(path, watcher, WatchKind.CHILDREN);
                }
            }
            resumed.persistent.forEach(path -> table.add(path, watcher, WatchKind.PERSISTENT));
            resumed.recursive.forEach(path -> table.add(path, watcher, WatchKind.RECURSIVE));
            return current;
        }
    }

    /// As ZooKeeper, it tells this whoever may read the znode: the client could watch it before.
    private static void notifyMissed(WatchEvent.Kind kind, String path, ZnodeWatcher watcher) {
        watcher.onEvent(new WatchEvent(kind, path, -1, ZnodeAcl.OPEN));
    }

    /// Whether the watcher has a watch of one of these kinds there.
    public boolean has(String path, Set<WatchKind> kinds, ZnodeWatcher watcher) {
        synchronized (lock) {
            return (table.kinds(path, watcher) & bits(kinds)) != 0;
        }
    }

    /// Removes the watcher's watches of these kinds there; false if it had none.
    public boolean remove(String path, Set<WatchKind> kinds, ZnodeWatcher watcher) {
        synchronized (lock) {
            return table.remove(path, watcher, bits(kinds));
        }
    }

    private static int bits(Set<WatchKind> kinds) {
        return kinds.stream().mapToInt(kind -> kind.bit).sum();
    }

    /// Removes everything of a watcher that is gone.
    public void remove(ZnodeWatcher watcher) {
        synchronized (lock) {
            table.remove(watcher);
        }
    }

    /// Those who watch exactly that path.
    public int count(String path) {
        synchronized (lock) {
            return table.count(path);
        }
    }

    /// How many watches there are, one for each path and watcher.
    public int count() {
        synchronized (lock) {
            return table.count();
        }
    }

    /// Watchers with a watch.
    public int watcherCount() {
        synchronized (lock) {
            return table.watcherCount();
        }
    }

    /// Paths with a watch.
    public int pathCount() {
        synchronized (lock) {
            return table.pathCount();
        }
    }

    /// Hands over each path with one of its watchers, for those who look after the node. Under the lock: be short.
    public void forEach(BiConsumer<String, ZnodeWatcher> action) {
        synchronized (lock) {
            table.forEach(action);
        }
    }
}
