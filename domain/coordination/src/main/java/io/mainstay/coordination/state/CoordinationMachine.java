package io.mainstay.coordination.state;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.StoredInput;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockOutcome;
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
import io.mainstay.coordination.command.CoordinationCommand.BindSession;
import io.mainstay.coordination.command.CoordinationCommand.CancelWait;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.InNamespace;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Release;
import io.mainstay.coordination.command.CoordinationCommand.RemoveFilter;
import io.mainstay.coordination.command.CoordinationCommand.Sweep;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.TreeListener;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// The state machine of a znode tree and its sessions: ZooKeeper's data model on one raft group.
///
/// Requests are validated against the current tree when they are applied, so no second, speculative
/// version of the tree is needed. Every change gets its own zxid. Zxids count the changes of this
/// tree, not log entries, because one entry may hold many changes. They never decrease.
///
/// Each namespace has its own [NamespaceState]. Zxids and sessions are shared, and a session can
/// change only the namespace that it is in.
///
/// Confined to the apply thread of its raft group. Any thread may call [#sessions].
public final class CoordinationMachine implements StateMachine<CoordinationCommand, Object> {

    /// Makes session ids resemble ZooKeeper's: positive and large.
    static final long FIRST_SESSION = 1L << 56;

    /// The reply for a counter that could not be changed.
    public static final String NO_VALUE = "no value";

    private final TreeMap<Long, SessionState> sessions = new TreeMap<>();

    private final PublishedSessions publishedSessions = new PublishedSessions();
    private final List<LongConsumer> endListeners = new CopyOnWriteArrayList<>();
    private final TreeListener listener;

    /// The state of `default`. Its tree has the latest zxid of all namespaces.
    private final NamespaceState base;

    /// The other namespaces. Readers add the ones that they look at, which are not replicated.
    private final Map<String, NamespaceState> namespaces = new ConcurrentHashMap<>();

    /// The other namespaces that a command has used.
    private final TreeMap<String, NamespaceState> stored = new TreeMap<>();

    private final Set<NamespaceState> changedNamespaces = new LinkedHashSet<>();
    private final AtomicLong publishedZnodes = new AtomicLong(ZnodeTree.SYSTEM_ZNODES);
    private final AtomicLong publishedDataBytes = new AtomicLong();
    private final AtomicLong publishedHeapBytes = new AtomicLong();
    private final AtomicLong publishedLockBytes = new AtomicLong();

    /// @param listener receives every published tree
    public CoordinationMachine(TreeListener listener) {
        this.listener = listener;
        this.base = new NamespaceState(NamespaceName.DEFAULT, listener);
    }

    public NamespaceState defaultNamespace() {
        return base;
    }

    /// Returns the state of a namespace, which is empty until a command uses it. Any thread.
    public NamespaceState namespace(String name) {
        if (name.equals(NamespaceName.DEFAULT)) {
            return base;
        }
        NamespaceState found = namespaces.get(name);
        return found != null
                ? found
                : namespaces.computeIfAbsent(
                        name, _ -> new NamespaceState(name, listener.in(name)));
    }

    /// Returns the namespaces other than `default` that were used or read. Any thread.
    public Set<String> otherNamespaces() {
        return Collections.unmodifiableSet(namespaces.keySet());
    }

    private long zxid() {
        return base.tree.zxid();
    }

    @Override
    public MachineId id() {
        return MachineId.COORDINATION;
    }

    @Override
    public CoordinationCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(CoordinationCommand.CODEC, version, command);
    }

    /// Only writes are quick. Closing a session is not, because it may delete any number of znodes.
    @Override
    public boolean isCheapToApply(ByteBuffer command) {
        return CoordinationCommand.isWrite(command);
    }

    /// Applies a command. The reply is a [SessionOutcome], [WriteOutcome], [ImportOutcome] or
    /// [LockOutcome]. For a counter it is the new value as a [Long], [BelowFloor] or [#NO_VALUE].
    /// For an addition to a Bloom filter it is the number of additions or [#NO_VALUE]. For a removal
    /// it is a [Boolean].
    @Override
    public Applied<Object> apply(long offset, long timeMs, CoordinationCommand command) {
        return Applied.of(apply(base, NamespaceQuota.UNLIMITED, timeMs, command));
    }

    private Object apply(
            NamespaceState state, long quota, long timeMs, CoordinationCommand command) {
        return switch (command) {
            case InNamespace scoped ->
                    apply(
                            use(scoped.namespace(), timeMs),
                            scoped.quota(),
                            timeMs,
                            scoped.command());
            case OpenSession open -> open(state, open);
            case AttachSession attach -> attach(attach);
            case BindSession bind -> bind(state, bind);
            case CloseSession close -> close(timeMs, close);
            case Write write -> write(state, quota, timeMs, write);
            case Sweep sweep -> sweep(state, timeMs, sweep);
            case Import batch -> importZnodes(state, quota, timeMs, batch);
            case RaiseZxid raise -> raiseZxid(raise);
            case Acquire acquire -> acquire(state, quota, acquire);
            case Release release -> release(state, release);
            case CancelWait cancel -> cancelWait(state, cancel);
            case AddToCounter count -> addToCounter(state.locks, quota, count);
            case AddToFilter add ->
                    orNoValue(state.filters.add(add.filter(), add.expected(), add.hashes()));
            case RemoveFilter removal -> state.filters.remove(removal.filter());
            case CoordinationCommand.RemoveNamespace(String name) -> remove(name);
        };
    }

    /// Returns a namespace for a change. Its first use makes it part of the replicated state.
    private NamespaceState use(String name, long timeMs) {
        NamespaceState state = namespace(name);
        if (state != base) {
            changedNamespaces.add(state);
            if (stored.putIfAbsent(name, state) == null) {
                advanceZxid(zxid() + 1);
                state.copyConfig(base.tree, timeMs);
            }
        }
        return state;
    }

    private boolean remove(String name) {
        NamespaceState state = stored.get(name);
        if (state == null || !state.isEmpty()) {
            return state == null;
        }
        for (SessionState session : List.copyOf(sessions.values())) {
            if (session.namespace.equals(name)) {
                sessions.remove(session.id);
                publishedSessions.onChanged(session.id);
            }
        }
        stored.remove(name);
        state.clear();
        changedNamespaces.add(state);
        advanceZxid(zxid() + 1);
        return true;
    }

    /// Returns whether a namespace is only in this node's memory, for readers. Apply thread only.
    public boolean isTransient(String name) {
        return !stored.containsKey(name) && !changedNamespaces.contains(namespaces.get(name));
    }

    /// Frees a [transient][#isTransient] namespace. Apply thread only.
    public void forget(String name) {
        namespaces.remove(name);
    }

    private SessionOutcome open(NamespaceState state, OpenSession open) {
        advanceZxid(zxid() + 1);
        SessionState session =
                new SessionState(FIRST_SESSION + zxid(), open.password(), open.timeoutMs(), 1);
        session.namespace = state.name();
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

    private SessionOutcome bind(NamespaceState state, BindSession bind) {
        SessionState session = sessions.get(bind.session());
        if (session == null || session.generation != bind.generation()) {
            return new SessionOutcome.Expired();
        }
        boolean isUnused =
                session.namespace.equals(NamespaceName.DEFAULT)
                        && session.ephemerals.isEmpty()
                        && !base.locks.hasSession(session.id);
        if (!isUnused && !session.namespace.equals(state.name())) {
            return new SessionOutcome.Expired();
        }
        session.namespace = state.name();
        return onSessionOpened(session);
    }

    /// Returns the session, or `null` if it does not exist in this namespace.
    private @Nullable SessionState sessionIn(NamespaceState state, long id) {
        SessionState session = sessions.get(id);
        return session != null && session.namespace.equals(state.name()) ? session : null;
    }

    private SessionOutcome onSessionOpened(SessionState session) {
        publishedSessions.onChanged(session.id);
        return new SessionOutcome.Open(
                session.id,
                session.timeoutMs,
                session.password.clone(),
                session.generation,
                zxid());
    }

    /// Sets the zxid without changing any znode.
    private void advanceZxid(long zxid) {
        base.tree = base.tree.withZxid(zxid);
    }

    private WriteOutcome close(long timeMs, CloseSession close) {
        @Nullable SessionState session = sessions.get(close.session());
        @Nullable CoordinationError error = checkSession(session, close.generation());
        if (session == null || error != null) {
            return WriteOutcome.failed(
                    zxid(), error == null ? CoordinationError.SESSION_EXPIRED : error);
        }
        sessions.remove(close.session());
        publishedSessions.onChanged(close.session());
        NamespaceState state = use(session.namespace, timeMs);
        TreeEdit edit = new TreeEdit(state.tree, zxid() + 1, timeMs);
        for (String path : session.ephemerals) {
            Znode node = edit.find(path);
            if (node != null) {
                ZnodeWriteProcessor.remove(edit, path, node);
            }
        }
        commit(state, edit, timeMs);
        state.locks.releaseSession(close.session(), zxid());
        return new WriteOutcome(zxid(), List.of());
    }

    private static @Nullable CoordinationError checkSession(
            @Nullable SessionState session, int generation) {
        if (session == null) {
            return CoordinationError.SESSION_EXPIRED;
        }
        return session.generation == generation ? null : CoordinationError.SESSION_MOVED;
    }

    private WriteOutcome write(NamespaceState state, long quota, long timeMs, Write write) {
        @Nullable CoordinationError error =
                write.session() == 0
                        ? null
                        : checkSession(sessionIn(state, write.session()), write.generation());
        if (error != null) {
            return WriteOutcome.failed(zxid(), error);
        }
        TreeEdit edit = new TreeEdit(state.tree, zxid() + 1, timeMs);
        ZnodeWriteProcessor processor =
                new ZnodeWriteProcessor(edit, write.session(), write.identities());
        List<ZnodeChangeResult> results = new ArrayList<>(write.changes().size());
        for (var change : write.changes()) {
            ZnodeChangeResult result = processor.apply(change);
            if (result instanceof ZnodeChangeResult.Created && exceedsQuota(edit, quota)) {
                result = new Failed(CoordinationError.NAMESPACE_QUOTA_EXCEEDED);
            }
            results.add(result);
            if (result instanceof Failed) {
                return new WriteOutcome(zxid(), rolledBack(results, write.changes().size()));
            }
        }
        commit(state, edit, timeMs);
        return new WriteOutcome(zxid(), results);
    }

    private static boolean exceedsQuota(TreeEdit edit, long quota) {
        return edit.count() - ZnodeTree.SYSTEM_ZNODES > quota;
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

    private void commit(NamespaceState state, TreeEdit edit, long timeMs) {
        state.commit(edit, sessions);
        if (state != base) {
            advanceZxid(state.tree.zxid());
        } else if (!stored.isEmpty() && changesConfig(edit)) {
            for (NamespaceState other : stored.values()) {
                other.copyConfig(base.tree, timeMs);
                changedNamespaces.add(other);
            }
        }
    }

    private static boolean changesConfig(TreeEdit edit) {
        List<TreeChange> changes = edit.changes();
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).path().equals(ZnodePath.CONFIG)) {
                return true;
            }
        }
        return false;
    }

    private WriteOutcome sweep(NamespaceState state, long timeMs, Sweep sweep) {
        TreeEdit edit = new TreeEdit(state.tree, zxid() + 1, timeMs);
        List<ZnodeChangeResult> results = new ArrayList<>();
        for (String path : sweep.paths()) {
            Znode node = edit.find(path);
            if (node != null && NamespaceState.isExpired(node, timeMs)) {
                ZnodeWriteProcessor.remove(edit, path, node);
                results.add(new ZnodeChangeResult.Deleted());
            } else {
                results.add(new Failed(CoordinationError.NOT_EMPTY));
            }
        }
        if (!edit.changes().isEmpty()) {
            commit(state, edit, timeMs);
        }
        return new WriteOutcome(zxid(), results);
    }

    private ImportOutcome importZnodes(
            NamespaceState state, long quota, long timeMs, Import batch) {
        TreeEdit edit = new TreeEdit(state.tree, Math.max(zxid(), batch.zxid()) + 1, timeMs);
        for (ImportedZnode znode : batch.znodes()) {
            String reason = ZnodeImporter.put(edit, znode, batch.zxid());
            if (reason != null) {
                return new ImportOutcome.Rejected("cannot import " + znode.path() + ": " + reason);
            }
        }
        if (edit.count() > state.tree.count() && exceedsQuota(edit, quota)) {
            return new ImportOutcome.Rejected(
                    "the import would exceed the quota of namespace '%s' (%d znodes)"
                            .formatted(state.name(), quota));
        }
        commit(state, edit, timeMs);
        // An overwritten znode may have changed its kind.
        for (ImportedZnode znode : batch.znodes()) {
            if (znode.owner() == 0) {
                state.expirablePaths.remove(znode.path());
            } else {
                state.expirablePaths.add(znode.path());
            }
        }
        return new ImportOutcome.Imported(zxid());
    }

    private WriteOutcome raiseZxid(RaiseZxid raise) {
        if (raise.zxid() > zxid()) {
            advanceZxid(raise.zxid());
        }
        return new WriteOutcome(zxid(), List.of());
    }

    /// Every lock operation takes its own zxid, as tree changes do, so a fencing token is never
    /// issued twice.
    private LockOutcome acquire(NamespaceState state, long quota, Acquire acquire) {
        if (sessionIn(state, acquire.request().session()) == null) {
            return new LockOutcome.Rejected(LockOutcome.Reason.SESSION_EXPIRED);
        }
        advanceZxid(zxid() + 1);
        return state.locks.acquire(acquire.request(), acquire.mayWait(), zxid(), quota);
    }

    private LockOutcome release(NamespaceState state, Release release) {
        advanceZxid(zxid() + 1);
        return state.locks.release(release.session(), release.name(), release.holder(), zxid());
    }

    private LockOutcome cancelWait(NamespaceState state, CancelWait cancel) {
        advanceZxid(zxid() + 1);
        return state.locks.cancelWait(cancel.session(), cancel.name(), cancel.holder(), zxid());
    }

    /// Replies with [BelowFloor] and the current value if the counter would fall below its minimum.
    private static Object addToCounter(DistributedLockTable locks, long quota, AddToCounter count) {
        long before = locks.counter(count.name());
        Long value =
                count.delta() != 0 && locks.exceedsQuota(count.name(), quota)
                        ? null
                        : locks.addToCounter(count.name(), count.delta(), count.min());
        return before + count.delta() < count.min() ? new BelowFloor(before) : orNoValue(value);
    }

    /// The reply when a counter was left unchanged because it would fall below the minimum.
    ///
    /// @param value the counter's current value
    public record BelowFloor(long value) {}

    private static Object orNoValue(@Nullable Long value) {
        return value == null ? NO_VALUE : value;
    }

    /// Returns the sorted paths of a session's ephemeral znodes. Apply thread only.
    public List<String> ephemerals(long session) {
        SessionState state = sessions.get(session);
        return state == null ? List.of() : List.copyOf(state.ephemerals);
    }

    /// Returns whether the session is alive and has this password.
    public boolean isSessionValid(long session, byte[] password) {
        return publishedSessions.isValid(session, password);
    }

    /// Returns the sessions as last published.
    public Collection<SessionView> sessions() {
        return publishedSessions.all();
    }

    /// Returns the number of znodes in all namespaces, as last published. The system znodes count
    /// once.
    public long znodeCount() {
        return publishedZnodes.get();
    }

    /// Returns the size of the znodes' data in all namespaces, as last published.
    public long dataBytes() {
        return publishedDataBytes.get();
    }

    /// Returns the estimated heap of the znodes in all namespaces, as last published.
    public long heapBytes() {
        return publishedHeapBytes.get();
    }

    /// Like [#heapBytes], for locks, counters and Bloom filters.
    public long lockBytes() {
        return publishedLockBytes.get();
    }

    /// Returns the session, or `null` if it does not exist.
    public @Nullable SessionView session(long id) {
        return publishedSessions.find(id);
    }

    /// Registers a listener for ended sessions. It runs on the apply thread, after the tree without
    /// the session's ephemeral znodes is published.
    public void onSessionEnd(LongConsumer listener) {
        endListeners.add(listener);
    }

    @Override
    public void publish(long appliedOffset) {
        List<Long> ended = publishedSessions.publish(sessions);
        // The zxid of `default` tells readers of every namespace how far they are, so it comes
        // last.
        if (!changedNamespaces.isEmpty()) {
            changedNamespaces.forEach(this::publish);
            changedNamespaces.clear();
        }
        publish(base);
        ended.forEach(id -> endListeners.forEach(one -> one.accept(id)));
    }

    private void publish(NamespaceState state) {
        ZnodeTree before = state.publishedTree();
        publishedZnodes.addAndGet(state.tree.count() - before.count());
        publishedDataBytes.addAndGet(state.tree.dataBytes() - before.dataBytes());
        publishedHeapBytes.addAndGet(state.tree.heapBytes() - before.heapBytes());
        publishedLockBytes.addAndGet(state.takeLockGrowth());
        state.publish();
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        frozenState().snapshot(sink);
    }

    @Override
    public FrozenState frozenState() {
        return TreeSnapshot.freeze(sessions.values(), base, stored.values());
    }

    @Override
    public void restore(int version, StoredInput section) {
        sessions.clear();
        base.clear();
        stored.values().forEach(NamespaceState::clear);
        changedNamespaces.addAll(stored.values());
        stored.clear();
        TreeSnapshot.read(
                version,
                section,
                sessions,
                base,
                name -> stored.computeIfAbsent(name, this::namespace));
        changedNamespaces.addAll(stored.values());
        publishedSessions.onRestored(sessions.keySet());
    }

    @Override
    public int snapshotVersion() {
        return TreeSnapshot.VERSION;
    }

    @Override
    public long digest() {
        long digest = base.tree.digest() * 31 + zxid();
        for (SessionState session : sessions.values()) {
            digest = digest * 31 + session.id;
            digest = digest * 31 + session.generation;
            digest = digest * 31 + session.timeoutMs;
            if (!session.namespace.equals(NamespaceName.DEFAULT)) {
                digest = digest * 31 + session.namespace.hashCode();
            }
        }
        digest = (digest * 31 + base.locks.digest()) * 31 + base.filters.digest();
        for (NamespaceState state : stored.values()) {
            digest = digest * 31 + state.digest();
        }
        return digest;
    }
}
