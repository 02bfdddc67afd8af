package io.mainstay.coordination.state;

import io.mainstay.common.Check;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.TreeListener;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// The znodes, locks, counters and Bloom filters of one namespace in a [CoordinationMachine].
///
/// Confined to the apply thread. Any thread may call the public methods, except [#findExpired].
public final class NamespaceState {

    private static final int MAX_SWEEP_CHARS = 128 << 10;
    private static final long EMPTY_TREE_BYTES = ZnodeTree.empty().heapBytes();
    private static final ZnodeAcl READ_ONLY =
            new ZnodeAcl(List.of(new Acl(Acl.READ, AclIdentity.ANYONE)));

    ZnodeTree tree = ZnodeTree.empty();
    final DistributedLockTable locks = new DistributedLockTable();
    final BloomFilterTable filters = new BloomFilterTable();

    /// Paths of containers and TTL znodes.
    final TreeSet<String> expirablePaths = new TreeSet<>();

    private final String name;
    private final TreeListener listener;
    private final Map<String, LockView> publishedLocks = new ConcurrentHashMap<>();
    private final Map<String, Long> publishedCounters = new ConcurrentHashMap<>();
    private final List<LockListener> lockListeners = new CopyOnWriteArrayList<>();
    private List<TreeChange> unpublished = new ArrayList<>();
    private boolean restored = true;
    private int ephemeralCount;
    private volatile long countedLockBytes;
    private volatile long publishedTreeBytes;
    private ZnodeTree publishedTree = tree;
    private volatile int publishedEphemeralCount;
    private volatile boolean publishedHasExpirable;

    NamespaceState(String name, TreeListener listener) {
        this.name = name;
        this.listener = listener;
    }

    public String name() {
        return name;
    }

    void commit(TreeEdit edit, Map<Long, SessionState> sessions) {
        tree = edit.tree();
        for (TreeChange change : edit.changes()) {
            index(change, sessions);
            unpublished.add(change);
        }
    }

    /// Copies `/zookeeper/config`, from which clients read the server list, with the source's zxid.
    void copyConfig(ZnodeTree source, long timeMs) {
        Znode config = Check.present(source.find(ZnodePath.CONFIG), "No /zookeeper/config");
        TreeEdit edit = new TreeEdit(tree, source.zxid(), timeMs);
        edit.put(
                ZnodePath.CONFIG,
                Znode.restored(
                        config.name(),
                        config.data(),
                        READ_ONLY,
                        0,
                        new Znode.Stamps(
                                config.czxid(),
                                config.mzxid(),
                                config.pzxid(),
                                config.ctimeMs(),
                                config.mtimeMs()),
                        new Znode.Versions(config.version(), config.aclVersion(), 0)));
        commit(edit, Map.of());
    }

    /// Records a created or deleted ephemeral, container or TTL znode.
    void index(TreeChange change, Map<Long, SessionState> sessions) {
        Znode node = change.node();
        if (node.owner() == 0 || change.kind() == TreeChange.Kind.DATA) {
            return;
        }
        @Nullable SessionState session = sessions.get(node.session());
        @Nullable SortedSet<String> paths =
                node.session() == 0 ? expirablePaths : session == null ? null : session.ephemerals;
        boolean created = change.kind() == TreeChange.Kind.CREATED;
        if (node.session() != 0) {
            ephemeralCount += created ? 1 : -1;
        }
        if (paths != null && created) {
            paths.add(change.path());
        } else if (paths != null) {
            paths.remove(change.path());
        }
    }

    /// Returns whether a container or TTL znode is due for deletion. A container that has never had
    /// a child is kept.
    static boolean isExpired(Znode node, long nowMs) {
        return node.children().isEmpty()
                && (node.isContainer()
                        ? node.createdChildren() > 0
                        : node.ttlMs() > 0 && nowMs - node.mtimeMs() > node.ttlMs());
    }

    /// Returns whether a key with this hash may have been added. Callable from any thread.
    public boolean mightContain(String filter, long hash) {
        return filters.mightContain(filter, hash);
    }

    /// Callable from any thread.
    public boolean hasFilter(String name) {
        return filters.contains(name);
    }

    /// Returns the estimated heap of the znodes as last published, without that of an empty tree.
    public long treeBytes() {
        return publishedTreeBytes;
    }

    /// Like [#treeBytes], for locks, counters and Bloom filters.
    public long lockBytes() {
        return countedLockBytes;
    }

    /// Returns the change of the heap of locks, counters and Bloom filters since the last call.
    long takeLockGrowth() {
        long before = countedLockBytes;
        countedLockBytes = locks.heapBytes() + filters.heapBytes();
        return countedLockBytes - before;
    }

    /// Returns the number of additions per Bloom filter. Callable from any thread.
    public Map<String, Long> filters() {
        return filters.addCounts();
    }

    /// Returns whether any containers or TTL znodes exist. Callable from any thread.
    public boolean hasExpirableZnodes() {
        return publishedHasExpirable;
    }

    /// Returns the containers and TTL znodes that a [Sweep] would delete now. Apply thread only.
    ///
    /// @param nowMs the raft group's time
    /// @param includeContainers false to check only TTL znodes
    /// @param after return only paths that sort after this one
    /// @param maxPaths the max result size; long paths reduce it, so that they fit into one command
    public List<String> findExpired(
            long nowMs, boolean includeContainers, String after, int maxPaths) {
        List<String> paths = new ArrayList<>();
        int chars = 0;
        for (String path : expirablePaths.tailSet(after, false)) {
            Znode node = tree.find(path);
            if (node != null
                    && (includeContainers || !node.isContainer())
                    && isExpired(node, nowMs)) {
                chars += path.length();
                if (paths.size() == maxPaths || (chars > MAX_SWEEP_CHARS && !paths.isEmpty())) {
                    break;
                }
                paths.add(path);
            }
        }
        return paths;
    }

    /// Returns the locks as last published.
    public Map<String, LockView> locks() {
        return Collections.unmodifiableMap(publishedLocks);
    }

    /// Returns the non-zero counters as last published.
    public Map<String, Long> counters() {
        return Collections.unmodifiableMap(publishedCounters);
    }

    /// Registers a listener that runs on the apply thread when a changed lock or counter is
    /// published.
    public void onLockChange(LockListener listener) {
        lockListeners.add(listener);
    }

    /// Receives the names of changed locks and counters.
    public interface LockListener {
        void onLockChanged(String name);

        void onCounterChanged(String name);
    }

    /// Returns the number of ephemeral znodes as last published.
    public int ephemeralCount() {
        return publishedEphemeralCount;
    }

    ZnodeTree publishedTree() {
        return publishedTree;
    }

    void publish() {
        publishedTree = tree;
        publishedTreeBytes = tree.heapBytes() - EMPTY_TREE_BYTES;
        publishedEphemeralCount = ephemeralCount;
        publishedHasExpirable = !expirablePaths.isEmpty();
        List<TreeChange> changes = unpublished;
        unpublished = new ArrayList<>();
        if (restored) {
            restored = false;
            listener.onReplaced(tree);
        } else {
            listener.onChanged(tree, changes);
        }
        publishLocks();
    }

    private void publishLocks() {
        for (String name : locks.takeChangedLocks()) {
            LockView lock = locks.lock(name);
            if (lock == null) {
                publishedLocks.remove(name);
            } else {
                publishedLocks.put(name, lock);
            }
            lockListeners.forEach(listener -> listener.onLockChanged(name));
        }
        for (String name : locks.takeChangedCounters()) {
            long value = locks.counter(name);
            if (value == 0) {
                publishedCounters.remove(name);
            } else {
                publishedCounters.put(name, value);
            }
            lockListeners.forEach(listener -> listener.onCounterChanged(name));
        }
    }

    boolean isEmpty() {
        return tree.count() - tree.countInternal() == ZnodeTree.SYSTEM_ZNODES
                && locks.heapBytes() + filters.heapBytes() == 0;
    }

    /// Empties the namespace, when it is removed or before a snapshot is loaded.
    void clear() {
        tree = ZnodeTree.empty();
        expirablePaths.clear();
        unpublished.clear();
        ephemeralCount = 0;
        locks.clear();
        filters.clear();
        restored = true;
    }

    /// Returns a digest that is equal on every replica. It omits the zxid, which loading a snapshot
    /// raises.
    long digest() {
        return ((name.hashCode() * 31L + tree.digest()) * 31 + locks.digest()) * 31
                + filters.digest();
    }
}
