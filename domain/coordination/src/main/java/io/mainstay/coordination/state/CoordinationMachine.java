package io.mainstay.coordination.state;

import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.api.ZnodeChangeResult.Failed;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Acquire;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.AddToFilter;
import io.mainstay.coordination.command.CoordinationCommand.AttachSession;
import io.mainstay.coordination.command.CoordinationCommand.CancelWait;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Release;
import io.mainstay.coordination.command.CoordinationCommand.RemoveFilter;
import io.mainstay.coordination.command.CoordinationCommand.Sweep;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.command.CoordinationCommandCodec;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.TreeListener;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;

/// The state machine of a znode tree and its sessions: ZooKeeper's data model on one raft group.
///
/// Requests are validated against the current tree when they are applied, so no second, speculative
/// version of the tree is needed. Every change gets its own zxid. Zxids count the changes of this
/// tree, not log entries, because one entry may hold many changes. They never decrease.
///
/// Confined to the apply thread of its raft group. Any thread may call [#sessions].
public final class CoordinationMachine implements StateMachine<CoordinationCommand, Object> {

    /// Makes session ids resemble ZooKeeper's: positive and large.
    static final long FIRST_SESSION = 1L << 56;

    /// The reply for a counter that could not be changed.
    public static final String NO_VALUE = "no value";

    private static final int MAX_SWEEP_CHARS = 128 << 10;

    private final TreeListener listener;
    private final TreeMap<Long, SessionState> sessions = new TreeMap<>();

    /// Paths of containers and TTL znodes.
    private final TreeSet<String> expirablePaths = new TreeSet<>();

    private final ConcurrentHashMap<Long, SessionView> publishedSessions =
            new ConcurrentHashMap<>();
    private final TreeSet<Long> changedSessions = new TreeSet<>();
    private final List<LongConsumer> endListeners = new CopyOnWriteArrayList<>();
    private List<TreeChange> unpublished = new ArrayList<>();
    private ZnodeTree tree = ZnodeTree.empty();
    private final DistributedLockTable locks = new DistributedLockTable();
    private final BloomFilterTable filters = new BloomFilterTable();
    private final Map<String, LockView> publishedLocks = new ConcurrentHashMap<>();
    private final Map<String, Long> publishedCounters = new ConcurrentHashMap<>();
    private final List<LockListener> lockListeners = new CopyOnWriteArrayList<>();
    private final Map<Long, byte[]> passwords = new ConcurrentHashMap<>();
    private boolean restored = true;
    private int ephemeralCount;
    private volatile int publishedEphemeralCount;
    private volatile boolean publishedHasExpirable;

    /// @param listener receives every published tree
    public CoordinationMachine(TreeListener listener) {
        this.listener = listener;
    }

    @Override
    public MachineId id() {
        return MachineId.COORDINATION;
    }

    @Override
    public CoordinationCommand decode(int version, ByteBuffer command) {
        return CoordinationCommandCodec.decode(version, command);
    }

    /// Only writes are quick. Closing a session is not, because it may delete any number of znodes.
    @Override
    public boolean isCheapToApply(ByteBuffer command) {
        return CoordinationCommandCodec.isWrite(command);
    }

    /// Applies a command. The reply is a [SessionOutcome], [WriteOutcome], [ImportOutcome] or
    /// [LockOutcome]. For a counter it is the new value as a [Long], [BelowFloor] or [#NO_VALUE].
    /// For an addition to a Bloom filter it is the number of additions or [#NO_VALUE].
    @Override
    public Applied<Object> apply(long offset, long timeMs, CoordinationCommand command) {
        return Applied.of(
                switch (command) {
                    case OpenSession open -> open(open);
                    case AttachSession attach -> attach(attach);
                    case CloseSession close -> close(timeMs, close);
                    case Write write -> write(timeMs, write);
                    case Sweep sweep -> sweep(timeMs, sweep);
                    case Import batch -> importZnodes(timeMs, batch);
                    case RaiseZxid raise -> raiseZxid(raise);
                    case Acquire acquire -> acquire(acquire);
                    case Release release -> release(release);
                    case CancelWait cancel -> cancelWait(cancel);
                    case AddToCounter count -> addToCounter(count);
                    case AddToFilter add ->
                            orNoValue(filters.add(add.filter(), add.expected(), add.hashes()));
                    case RemoveFilter removal -> filters.remove(removal.filter());
                });
    }

    private SessionOutcome open(OpenSession open) {
        advanceZxid(tree.zxid() + 1);
        SessionState session =
                new SessionState(FIRST_SESSION + tree.zxid(), open.password(), open.timeoutMs(), 1);
        sessions.put(session.id, session);
        return onSessionOpened(session);
    }

    private SessionOutcome attach(AttachSession attach) {
        SessionState session = sessions.get(attach.session());
        if (session == null || !MessageDigest.isEqual(session.password, attach.password())) {
            return new SessionOutcome.Expired();
        }
        session.generation++;
        session.timeoutMs = attach.timeoutMs();
        return onSessionOpened(session);
    }

    private SessionOutcome onSessionOpened(SessionState session) {
        changedSessions.add(session.id);
        return new SessionOutcome.Open(
                session.id,
                session.timeoutMs,
                session.password.clone(),
                session.generation,
                tree.zxid());
    }

    /// Sets the zxid without changing any znode.
    private void advanceZxid(long zxid) {
        tree = new ZnodeTree(tree.root(), zxid, tree.count(), tree.dataBytes(), tree.digest());
    }

    private WriteOutcome close(long timeMs, CloseSession close) {
        @Nullable SessionState session = sessions.get(close.session());
        @Nullable CoordinationError error = checkSession(session, close.generation());
        if (session == null || error != null) {
            return WriteOutcome.failed(
                    tree.zxid(), error == null ? CoordinationError.SESSION_EXPIRED : error);
        }
        sessions.remove(close.session());
        changedSessions.add(close.session());
        TreeEdit edit = new TreeEdit(tree, tree.zxid() + 1, timeMs);
        for (String path : session.ephemerals) {
            Znode node = edit.find(path);
            if (node != null) {
                ZnodeWriteProcessor.remove(edit, path, node);
            }
        }
        commit(edit);
        locks.releaseSession(close.session(), tree.zxid());
        return new WriteOutcome(tree.zxid(), List.of());
    }

    private static @Nullable CoordinationError checkSession(
            @Nullable SessionState session, int generation) {
        if (session == null) {
            return CoordinationError.SESSION_EXPIRED;
        }
        return session.generation == generation ? null : CoordinationError.SESSION_MOVED;
    }

    private WriteOutcome write(long timeMs, Write write) {
        @Nullable CoordinationError error =
                write.session() == 0
                        ? null
                        : checkSession(sessions.get(write.session()), write.generation());
        if (error != null) {
            return WriteOutcome.failed(tree.zxid(), error);
        }
        TreeEdit edit = new TreeEdit(tree, tree.zxid() + 1, timeMs);
        ZnodeWriteProcessor processor =
                new ZnodeWriteProcessor(edit, write.session(), write.identities());
        List<ZnodeChangeResult> results = new ArrayList<>(write.changes().size());
        for (var change : write.changes()) {
            ZnodeChangeResult result = processor.apply(change);
            results.add(result);
            if (result instanceof Failed) {
                return new WriteOutcome(tree.zxid(), rolledBack(results, write.changes().size()));
            }
        }
        commit(edit);
        return new WriteOutcome(tree.zxid(), results);
    }

    /// Marks all results except the failed one as rolled back. The rollback itself consists of
    /// discarding the edit.
    private static List<ZnodeChangeResult> rolledBack(List<ZnodeChangeResult> results, int count) {
        int failed = results.size() - 1;
        for (int i = 0; i < count; i++) {
            if (i < failed) {
                results.set(i, new Failed(CoordinationError.ROLLED_BACK));
            } else if (i > failed) {
                results.add(new Failed(CoordinationError.ROLLED_BACK));
            }
        }
        return results;
    }

    private void commit(TreeEdit edit) {
        tree = edit.tree();
        for (TreeChange change : edit.changes()) {
            index(change);
            unpublished.add(change);
        }
    }

    private void index(TreeChange change) {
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

    private WriteOutcome sweep(long timeMs, Sweep sweep) {
        TreeEdit edit = new TreeEdit(tree, tree.zxid() + 1, timeMs);
        List<ZnodeChangeResult> results = new ArrayList<>();
        for (String path : sweep.paths()) {
            Znode node = edit.find(path);
            if (node != null && isExpired(node, timeMs)) {
                ZnodeWriteProcessor.remove(edit, path, node);
                results.add(new ZnodeChangeResult.Deleted());
            } else {
                results.add(new Failed(CoordinationError.NOT_EMPTY));
            }
        }
        if (!edit.changes().isEmpty()) {
            commit(edit);
        }
        return new WriteOutcome(tree.zxid(), results);
    }

    /// Returns whether a container or TTL znode is due for deletion. A container that has never had
    /// a child is kept.
    private static boolean isExpired(Znode node, long nowMs) {
        return node.children().isEmpty()
                && (node.isContainer()
                        ? node.createdChildren() > 0
                        : node.ttlMs() > 0 && nowMs - node.mtimeMs() > node.ttlMs());
    }

    private ImportOutcome importZnodes(long timeMs, Import batch) {
        TreeEdit edit = new TreeEdit(tree, Math.max(tree.zxid(), batch.zxid()) + 1, timeMs);
        for (ImportedZnode znode : batch.znodes()) {
            String reason = ZnodeImporter.put(edit, znode, batch.zxid());
            if (reason != null) {
                return new ImportOutcome.Rejected("cannot import " + znode.path() + ": " + reason);
            }
        }
        commit(edit);
        // An overwritten znode may have changed its kind.
        for (ImportedZnode znode : batch.znodes()) {
            if (znode.owner() == 0) {
                expirablePaths.remove(znode.path());
            } else {
                expirablePaths.add(znode.path());
            }
        }
        return new ImportOutcome.Imported(tree.zxid());
    }

    private WriteOutcome raiseZxid(RaiseZxid raise) {
        if (raise.zxid() > tree.zxid()) {
            advanceZxid(raise.zxid());
        }
        return new WriteOutcome(tree.zxid(), List.of());
    }

    /// Every lock operation takes its own zxid, as tree changes do, so a fencing token is never
    /// issued twice.
    private LockOutcome acquire(Acquire acquire) {
        if (!sessions.containsKey(acquire.request().session())) {
            return new LockOutcome.Rejected(LockOutcome.Reason.SESSION_EXPIRED);
        }
        advanceZxid(tree.zxid() + 1);
        return locks.acquire(acquire.request(), acquire.mayWait(), tree.zxid());
    }

    private LockOutcome release(Release release) {
        advanceZxid(tree.zxid() + 1);
        return locks.release(release.session(), release.name(), release.holder(), tree.zxid());
    }

    private LockOutcome cancelWait(CancelWait cancel) {
        advanceZxid(tree.zxid() + 1);
        return locks.cancelWait(cancel.session(), cancel.name(), cancel.holder(), tree.zxid());
    }

    /// Replies with [BelowFloor] and the current value if the counter would fall below its minimum.
    private Object addToCounter(AddToCounter count) {
        long before = locks.counter(count.name());
        Long value = locks.addToCounter(count.name(), count.delta(), count.min());
        return before + count.delta() < count.min() ? new BelowFloor(before) : orNoValue(value);
    }

    /// The reply when a counter was left unchanged because it would fall below the minimum.
    ///
    /// @param value the counter's current value
    public record BelowFloor(long value) {}

    private static Object orNoValue(@Nullable Long value) {
        return value == null ? NO_VALUE : value;
    }

    /// Returns whether a key with this hash may have been added. Callable from any thread.
    public boolean mightContain(String filter, long hash) {
        return filters.mightContain(filter, hash);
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

    /// Returns the sorted paths of a session's ephemeral znodes. Apply thread only.
    public List<String> ephemerals(long session) {
        SessionState state = sessions.get(session);
        return state == null ? List.of() : List.copyOf(state.ephemerals);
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

    /// Returns whether the session is alive and has this password.
    public boolean isSessionValid(long session, byte[] password) {
        byte[] expected = passwords.get(session);
        return expected != null && MessageDigest.isEqual(expected, password);
    }

    /// Returns the sessions as last published.
    public Collection<SessionView> sessions() {
        return publishedSessions.values();
    }

    /// Returns the number of ephemeral znodes as last published.
    public int ephemeralCount() {
        return publishedEphemeralCount;
    }

    /// Returns the session, or `null` if it does not exist.
    public @Nullable SessionView session(long id) {
        return publishedSessions.get(id);
    }

    /// Registers a listener for ended sessions. It runs on the apply thread, after the tree without
    /// the session's ephemeral znodes is published.
    public void onSessionEnd(LongConsumer listener) {
        endListeners.add(listener);
    }

    @Override
    public void publish(long appliedOffset) {
        List<Long> ended = new ArrayList<>();
        for (long id : changedSessions) {
            SessionState session = sessions.get(id);
            if (session == null) {
                publishedSessions.remove(id);
                passwords.remove(id);
                ended.add(id);
            } else {
                passwords.put(id, session.password);
                publishedSessions.put(
                        id, new SessionView(id, session.timeoutMs, session.generation));
            }
        }
        changedSessions.clear();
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
        ended.forEach(id -> endListeners.forEach(one -> one.accept(id)));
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

    @Override
    public void snapshot(SnapshotSink sink) {
        frozenState().snapshot(sink);
    }

    @Override
    public FrozenState frozenState() {
        return TreeSnapshot.freeze(tree, sessions.values(), locks, filters);
    }

    @Override
    public void restore(int version, ByteBuffer section) {
        // Do not report unpublished sessions as ended: log replay creates them again.
        changedSessions.clear();
        changedSessions.addAll(publishedSessions.keySet());
        sessions.clear();
        expirablePaths.clear();
        unpublished.clear();
        ephemeralCount = 0;
        locks.clear();
        filters.clear();
        tree =
                TreeSnapshot.read(
                        version,
                        section,
                        sessions,
                        locks,
                        filters,
                        (path, node) ->
                                index(new TreeChange(TreeChange.Kind.CREATED, path, node, 0)));
        changedSessions.addAll(sessions.keySet());
        restored = true;
    }

    @Override
    public int snapshotVersion() {
        return TreeSnapshot.VERSION;
    }

    @Override
    public int writtenVersion() {
        return filters.isEmpty() ? TreeSnapshot.WITHOUT_FILTERS : TreeSnapshot.VERSION;
    }

    @Override
    public long digest() {
        long digest = tree.digest() * 31 + tree.zxid();
        for (SessionState session : sessions.values()) {
            digest = digest * 31 + session.id;
            digest = digest * 31 + session.generation;
            digest = digest * 31 + session.timeoutMs;
        }
        return (digest * 31 + locks.digest()) * 31 + filters.digest();
    }
}
