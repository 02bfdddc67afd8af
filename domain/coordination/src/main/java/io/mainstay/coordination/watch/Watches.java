package io.mainstay.coordination.watch;

import io.mainstay.coordination.tree.AccessList;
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
public final class Watches implements TreeListener {

    private final Object lock = new Object();

    /// Guarded by [#lock].
    private final WatchTable table = new WatchTable();

    private volatile ZnodeTree tree = ZnodeTree.empty();

    /// Of a change that a client has heard of, perhaps before it was shown.
    private final AtomicLong heardOf = new AtomicLong();

    /// The tree of this moment. It has every change that a client [has heard of][#heardOf].
    public ZnodeTree tree() {
        long least = heardOf.get();
        ZnodeTree now = tree;
        if (now.zxid() >= least) {
            return now;
        }
        // Whoever tells of a change shows it before it leaves.
        synchronized (lock) {
            return tree;
        }
    }

    /// A client is about to be told of a change: from now on nobody reads what was before it. Does not wait until all watchers have their notes.
    ///
    /// @param zxid of a [WatchEvent]
    public void heardOf(long zxid) {
        if (zxid > heardOf.get()) {
            heardOf.accumulateAndGet(zxid, Math::max);
        }
    }

    @Override
    public void changed(ZnodeTree now, List<TreeChange> changes) {
        synchronized (lock) {
            if (table.count() > 0) {
                for (TreeChange change : changes) {
                    tell(now, change);
                }
            }
            tree = now;
        }
    }

    /// Who watches is told of what is different: a member that was behind, or failed, gets a snapshot while its clients stay.
    @Override
    public void replaced(ZnodeTree now) {
        // Outside of the lock as a rule, since it takes long; this thread alone shows trees.
        @Nullable List<TreeChange> found = pathCount() > 0 ? now.since(tree) : null;
        synchronized (lock) {
            if (found == null) {
                found = table.count() == 0 ? List.of() : now.since(tree);
            }
            changed(now, found);
            heardOf.accumulateAndGet(now.zxid(), Math::min);
        }
    }

    private void tell(ZnodeTree now, TreeChange change) {
        String path = change.path();
        switch (change.kind()) {
            case CREATED -> {
                tellData(event(WatchEvent.Kind.CREATED, path, change), 0);
                tellParent(now, path, change.zxid());
            }
            case DELETED -> {
                tellData(event(WatchEvent.Kind.DELETED, path, change), WatchKind.CHILDREN.bit);
                tellParent(now, path, change.zxid());
            }
            case DATA -> tellData(event(WatchEvent.Kind.DATA_CHANGED, path, change), 0);
        }
    }

    private static WatchEvent event(WatchEvent.Kind kind, String path, TreeChange change) {
        return new WatchEvent(kind, path, change.zxid(), change.node().access());
    }

    private void tellParent(ZnodeTree now, String path, long zxid) {
        String parent = ZnodePath.parent(path);
        Znode node = table.count(parent) == 0 ? null : now.find(parent);
        // A parent that went as well was told of that.
        if (node != null) {
            WatchEvent event =
                    new WatchEvent(WatchEvent.Kind.CHILDREN_CHANGED, parent, zxid, node.access());
            int once = WatchKind.CHILDREN.bit;
            table.fire(
                    parent,
                    once | WatchKind.PERSISTENT.bit,
                    once,
                    watcher -> watcher.changed(event));
        }
    }

    /// Who watches the data of the path, and recursive watches above it; each of them once.
    ///
    /// @param more kinds that are told as well, and are over then
    private void tellData(WatchEvent event, int more) {
        int once = WatchKind.DATA.bit | more;
        int wanted = once | WatchKind.PERSISTENT.bit | WatchKind.RECURSIVE.bit;
        if (!table.hasRecursive()) {
            table.fire(event.path(), wanted, once, watcher -> watcher.changed(event));
            return;
        }
        Set<Watcher> told = new HashSet<>();
        Consumer<Watcher> tell =
                watcher -> {
                    if (told.add(watcher)) {
                        watcher.changed(event);
                    }
                };
        table.fire(event.path(), wanted, once, tell);
        for (String at = event.path(); at.length() > 1; ) {
            at = ZnodePath.parent(at);
            table.fire(at, WatchKind.RECURSIVE.bit, 0, tell);
        }
    }

    /// Reads a znode and watches its data if it is there.
    ///
    /// @param may whether the reader may see the znode: otherwise nothing is watched
    /// @return the tree that the watch begins at
    public ZnodeTree readData(String path, Watcher watcher, Predicate<Znode> may) {
        return read(path, watcher, WatchKind.DATA, false, may);
    }

    /// Watches whether a znode comes, goes or gets other data.
    public ZnodeTree exists(String path, Watcher watcher, Predicate<Znode> may) {
        return read(path, watcher, WatchKind.DATA, true, may);
    }

    /// Reads the children of a znode and watches them if it is there.
    public ZnodeTree readChildren(String path, Watcher watcher, Predicate<Znode> may) {
        return read(path, watcher, WatchKind.CHILDREN, false, may);
    }

    private ZnodeTree read(
            String path, Watcher watcher, WatchKind kind, boolean absentToo, Predicate<Znode> may) {
        synchronized (lock) {
            ZnodeTree now = tree;
            Znode node = now.find(path);
            if (node == null ? absentToo : may.test(node)) {
                table.add(path, watcher, kind);
            }
            return now;
        }
    }

    /// Adds a watch that stays until it is removed.
    ///
    /// @param kind [WatchKind#PERSISTENT] or [WatchKind#RECURSIVE]
    /// @return the tree that the watch begins at
    public ZnodeTree add(String path, WatchKind kind, Watcher watcher) {
        synchronized (lock) {
            table.add(path, watcher, kind);
            return tree;
        }
    }

    /// What a client that comes back wants to be told of, in its own words.
    ///
    /// @param seen the last zxid that the client knows
    /// @param data znodes that were there
    /// @param exists znodes that were absent
    public record Returning(
            long seen,
            List<String> data,
            List<String> exists,
            List<String> children,
            List<String> persistent,
            List<String> recursive) {}

    /// Sets the watches of a client that comes back. What changed since is told at once, with zxid -1, before this returns.
    public ZnodeTree rearm(Returning returning, Watcher watcher) {
        synchronized (lock) {
            ZnodeTree now = tree;
            for (String path : returning.data) {
                Znode node = now.find(path);
                if (node == null) {
                    missed(WatchEvent.Kind.DELETED, path, watcher);
                } else if (node.mzxid() > returning.seen) {
                    missed(WatchEvent.Kind.DATA_CHANGED, path, watcher);
                } else {
                    table.add(path, watcher, WatchKind.DATA);
                }
            }
            for (String path : returning.exists) {
                Znode node = now.find(path);
                if (node == null) {
                    table.add(path, watcher, WatchKind.DATA);
                } else {
                    missed(WatchEvent.Kind.CREATED, path, watcher);
                }
            }
            for (String path : returning.children) {
                Znode node = now.find(path);
                if (node == null) {
                    missed(WatchEvent.Kind.DELETED, path, watcher);
                } else if (node.pzxid() > returning.seen) {
                    missed(WatchEvent.Kind.CHILDREN_CHANGED, path, watcher);
                } else {
                    table.add(path, watcher, WatchKind.CHILDREN);
                }
            }
            returning.persistent.forEach(path -> table.add(path, watcher, WatchKind.PERSISTENT));
            returning.recursive.forEach(path -> table.add(path, watcher, WatchKind.RECURSIVE));
            return now;
        }
    }

    /// As ZooKeeper, it tells this whoever may read the znode: the client could watch it before.
    private static void missed(WatchEvent.Kind kind, String path, Watcher watcher) {
        watcher.changed(new WatchEvent(kind, path, -1, AccessList.OPEN));
    }

    /// Whether the watcher has a watch of one of these kinds there.
    public boolean has(String path, Set<WatchKind> kinds, Watcher watcher) {
        synchronized (lock) {
            return (table.kinds(path, watcher) & bits(kinds)) != 0;
        }
    }

    /// Removes the watcher's watches of these kinds there; false if it had none.
    public boolean remove(String path, Set<WatchKind> kinds, Watcher watcher) {
        synchronized (lock) {
            return table.remove(path, watcher, bits(kinds));
        }
    }

    private static int bits(Set<WatchKind> kinds) {
        return kinds.stream().mapToInt(kind -> kind.bit).sum();
    }

    /// Removes everything of a watcher that is gone.
    public void remove(Watcher watcher) {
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
    public void forEach(BiConsumer<String, Watcher> action) {
        synchronized (lock) {
            table.forEach(action);
        }
    }
}
