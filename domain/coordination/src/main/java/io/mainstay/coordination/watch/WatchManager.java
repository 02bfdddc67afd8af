package io.mainstay.coordination.watch;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.TreeListener;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Publishes the tree that readers see, and fires the watches when it changes.
///
/// A plain read loads one reference and takes no lock. A read that sets a watch briefly holds the
/// same lock as the publishing thread. The watch is therefore set on exactly the tree that was
/// read, and fires for any later change. Watchers receive an event before the tree that contains
/// the change is published.
///
/// Each namespace has its own manager. All namespaces share one sequence of zxids, so a reader gets
/// its namespace's tree with the latest zxid of any namespace. That zxid is the one of `default`,
/// which is published last.
///
/// Thread-safe.
public final class WatchManager implements TreeListener {

    /// The watches that each client may have in a full pool, so that locks and elections continue.
    private static final int ALLOWANCE_BYTES = 8 << 10;

    private final MemoryPool pool;
    private final Object lock = new Object();

    /// Guarded by [#lock].
    private final WatchTable table;

    private volatile ZnodeTree tree = ZnodeTree.empty();

    /// The highest zxid that a client was notified of. The change may not be published yet.
    private final AtomicLong notifiedZxid = new AtomicLong();

    /// The manager of `default`; `null` if this is it.
    private final @Nullable WatchManager base;

    private final Map<String, WatchManager> namespaces = new ConcurrentHashMap<>();

    /// Creates the manager of `default`.
    public WatchManager(MemoryPool pool) {
        this(pool, null);
    }

    private WatchManager(MemoryPool pool, @Nullable WatchManager base) {
        this.pool = pool;
        this.table = new WatchTable(pool);
        this.base = base;
    }

    /// Returns the manager of a namespace. Call it on the manager of `default`.
    @Override
    public WatchManager in(String namespace) {
        return namespace.equals(NamespaceName.DEFAULT)
                ? this
                : namespaces.computeIfAbsent(namespace, _ -> new WatchManager(pool, this));
    }

    /// Returns the number of watches in all namespaces. Call it on the manager of `default`.
    public long totalCount() {
        return count() + namespaces.values().stream().mapToLong(WatchManager::count).sum();
    }

    /// Frees the manager of a deleted namespace. Call it on the manager of `default`.
    public void forget(String namespace) {
        namespaces.remove(namespace);
    }

    /// Reads the shared zxid first: every change up to it is then in the tree.
    private ZnodeTree published() {
        if (base == null) {
            return tree;
        }
        long zxid = base.tree.zxid();
        ZnodeTree current = tree;
        return current.zxid() >= zxid ? current : current.withZxid(zxid);
    }

    /// Returns the current tree. It contains every change that a client [was notified
    /// of][#markNotified].
    public ZnodeTree tree() {
        long minZxid = notifiedZxid.get();
        ZnodeTree current = published();
        if (current.zxid() >= minZxid) {
            return current;
        }
        // The thread that fires the watches publishes the tree before it releases the lock.
        synchronized (lock) {
            return published();
        }
    }

    /// Records that a client is about to be notified of a change, so that no later read returns an
    /// older tree. Does not wait until all watchers have received the event.
    ///
    /// @param zxid the zxid of a [WatchEvent]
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
                    fireWatches(change);
                }
            }
            tree = current;
        }
    }

    /// Fires the watches for the differences between the two trees. A lagging or failed replica
    /// installs a snapshot while its clients stay connected.
    @Override
    public void onReplaced(ZnodeTree current) {
        // The diff is slow, so it normally runs outside the lock. Only this thread publishes trees.
        @Nullable List<TreeChange> changes = pathCount() > 0 ? current.changesSince(tree) : null;
        synchronized (lock) {
            if (changes == null) {
                changes = table.count() == 0 ? List.of() : current.changesSince(tree);
            }
            onChanged(current, changes);
            notifiedZxid.accumulateAndGet(current.zxid(), Math::min);
        }
    }

    private void fireWatches(TreeChange change) {
        String path = change.path();
        switch (change.kind()) {
            case CREATED -> {
                fireDataWatches(event(WatchEvent.Kind.CREATED, path, change), 0);
                fireChildWatches(change);
            }
            case DELETED -> {
                fireDataWatches(
                        event(WatchEvent.Kind.DELETED, path, change), WatchKind.CHILDREN.bit);
                fireChildWatches(change);
            }
            case DATA -> fireDataWatches(event(WatchEvent.Kind.DATA_CHANGED, path, change), 0);
        }
    }

    private static WatchEvent event(WatchEvent.Kind kind, String path, TreeChange change) {
        return new WatchEvent(kind, path, change.zxid(), change.node().acl());
    }

    private void fireChildWatches(TreeChange change) {
        String parent = ZnodePath.parent(change.path());
        ZnodeAcl acl = change.parentAcl();
        if (acl != null && table.count(parent) > 0) {
            WatchEvent event =
                    new WatchEvent(WatchEvent.Kind.CHILDREN_CHANGED, parent, change.zxid(), acl);
            int oneShotKinds = WatchKind.CHILDREN.bit;
            table.fire(
                    parent,
                    oneShotKinds | WatchKind.PERSISTENT.bit,
                    oneShotKinds,
                    watcher -> watcher.onEvent(event));
        }
    }

    /// Fires the data watches on the path and the recursive watches on its ancestors. Each watcher
    /// is notified once.
    ///
    /// @param extraKinds further one-shot kinds to fire
    private void fireDataWatches(WatchEvent event, int extraKinds) {
        int oneShotKinds = WatchKind.DATA.bit | extraKinds;
        int matchingKinds = oneShotKinds | WatchKind.PERSISTENT.bit | WatchKind.RECURSIVE.bit;
        if (!table.hasRecursive()) {
            table.fire(
                    event.path(), matchingKinds, oneShotKinds, watcher -> watcher.onEvent(event));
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

    /// Whether there is memory for a watch on the path. The methods that set watches do not check.
    public boolean hasRoom(String path, ZnodeWatcher watcher) {
        if (hasRoom(WatchTable.maxBytes(path), watcher)) {
            return true;
        }
        synchronized (lock) {
            return table.kinds(path, watcher) != 0;
        }
    }

    /// Whether there is memory for [#restoreWatches].
    public boolean hasRoom(ResumedWatches resumed, ZnodeWatcher watcher) {
        return hasRoom(
                Stream.of(
                                resumed.data,
                                resumed.exists,
                                resumed.children,
                                resumed.persistent,
                                resumed.recursive)
                        .flatMap(List::stream)
                        .mapToLong(WatchTable::maxBytes)
                        .sum(),
                watcher);
    }

    private boolean hasRoom(long bytes, ZnodeWatcher watcher) {
        if (pool.wouldAdmit(bytes)) {
            return true;
        }
        synchronized (lock) {
            return !pool.isOverdrawn() && table.holdsAtMost(watcher, ALLOWANCE_BYTES - bytes);
        }
    }

    /// Reads a znode and sets a data watch if it exists.
    ///
    /// @param canRead checks the reader's permission; no watch is set without it
    /// @return the tree on which the watch was set
    public ZnodeTree readData(String path, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        return read(path, watcher, WatchKind.DATA, false, canRead);
    }

    /// Sets a data watch, even if the znode does not exist.
    public ZnodeTree exists(String path, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        return read(path, watcher, WatchKind.DATA, true, canRead);
    }

    /// Reads a znode's children and sets a child watch if the znode exists.
    public ZnodeTree readChildren(String path, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        return read(path, watcher, WatchKind.CHILDREN, false, canRead);
    }

    private ZnodeTree read(
            String path,
            ZnodeWatcher watcher,
            WatchKind kind,
            boolean watchIfAbsent,
            Predicate<Znode> canRead) {
        synchronized (lock) {
            ZnodeTree current = published();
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
    /// @return the tree on which the watch was set
    public ZnodeTree add(String path, WatchKind kind, ZnodeWatcher watcher) {
        synchronized (lock) {
            table.add(path, watcher, kind);
            return published();
        }
    }

    /// The watches that a reconnecting client sends in its `SetWatches` request.
    ///
    /// @param lastSeenZxid the last zxid that the client has seen
    /// @param data watched znodes that existed
    /// @param exists watched znodes that did not exist
    public record ResumedWatches(
            long lastSeenZxid,
            List<String> data,
            List<String> exists,
            List<String> children,
            List<String> persistent,
            List<String> recursive) {}

    /// Restores the watches of a reconnecting client. Changes that it missed fire with zxid -1
    /// before this returns.
    ///
    /// @param canRead checks the client's permission, because it can name any path and zxid. A
    ///     watch on a znode that it may not read is restored, but reports no missed change.
    public ZnodeTree restoreWatches(
            ResumedWatches resumed, ZnodeWatcher watcher, Predicate<Znode> canRead) {
        synchronized (lock) {
            ZnodeTree current = published();
            for (String path : resumed.data) {
                Znode node = current.find(path);
                if (node == null) {
                    notifyMissed(WatchEvent.Kind.DELETED, path, watcher);
                } else if (node.mzxid() > resumed.lastSeenZxid && canRead.test(node)) {
                    notifyMissed(WatchEvent.Kind.DATA_CHANGED, path, watcher);
                } else {
                    table.add(path, watcher, WatchKind.DATA);
                }
            }
            for (String path : resumed.exists) {
                Znode node = current.find(path);
                if (node == null || !canRead.test(node)) {
                    table.add(path, watcher, WatchKind.DATA);
                } else {
                    notifyMissed(WatchEvent.Kind.CREATED, path, watcher);
                }
            }
            for (String path : resumed.children) {
                Znode node = current.find(path);
                if (node == null) {
                    notifyMissed(WatchEvent.Kind.DELETED, path, watcher);
                } else if (node.pzxid() > resumed.lastSeenZxid && canRead.test(node)) {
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

    /// The caller has checked the znode's ACL, if the znode exists.
    private static void notifyMissed(WatchEvent.Kind kind, String path, ZnodeWatcher watcher) {
        watcher.onEvent(new WatchEvent(kind, path, -1, ZnodeAcl.OPEN));
    }

    /// Returns whether the watcher has a watch of one of these kinds on the path.
    public boolean has(String path, Set<WatchKind> kinds, ZnodeWatcher watcher) {
        synchronized (lock) {
            return (table.kinds(path, watcher) & bits(kinds)) != 0;
        }
    }

    /// Removes the watcher's watches of these kinds from the path. Returns false if it had none.
    public boolean remove(String path, Set<WatchKind> kinds, ZnodeWatcher watcher) {
        synchronized (lock) {
            return table.remove(path, watcher, bits(kinds));
        }
    }

    private static int bits(Set<WatchKind> kinds) {
        return kinds.stream().mapToInt(kind -> kind.bit).sum();
    }

    /// Removes all watches of a disconnected watcher.
    public void remove(ZnodeWatcher watcher) {
        synchronized (lock) {
            table.remove(watcher);
        }
    }

    /// Returns the number of watchers of exactly this path.
    public int count(String path) {
        synchronized (lock) {
            return table.count(path);
        }
    }

    /// Returns the number of watches, counted once per path and watcher.
    public int count() {
        synchronized (lock) {
            return table.count();
        }
    }

    /// Returns the number of watchers that have a watch.
    public int watcherCount() {
        synchronized (lock) {
            return table.watcherCount();
        }
    }

    /// Returns the number of watched paths.
    public int pathCount() {
        synchronized (lock) {
            return table.pathCount();
        }
    }

    /// Visits each pair of path and watcher, for admin commands. `action` runs under the lock and
    /// must be quick.
    public void forEach(BiConsumer<String, ZnodeWatcher> action) {
        synchronized (lock) {
            table.forEach(action);
        }
    }
}
