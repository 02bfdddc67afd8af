package io.mainstay.coordination.state;

import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.api.ZnodeChangeResult.Failed;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Acquire;
import io.mainstay.coordination.command.CoordinationCommand.AttachSession;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.RemoveFilter;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Release;
import io.mainstay.coordination.command.CoordinationCommand.AddToFilter;
import io.mainstay.coordination.command.CoordinationCommand.Sweep;
import io.mainstay.coordination.command.CoordinationCommand.CancelWait;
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

/// A tree of znodes with its sessions: ZooKeeper's data model over one raft group.
///
/// Requests are checked when they are applied, against the tree as it is then, so that there is no second picture of it anywhere. Every change has a number of its
/// own, its zxid: it counts the changes of this tree and not the entries of the log, of which one may hold many changes. Numbers never go back.
///
/// Owned by the apply thread of its raft group; [#sessions] may be called by anybody.
public final class CoordinationMachine implements StateMachine<CoordinationCommand, Object> {

    /// Session ids look like ZooKeeper's: positive, none of them small.
    static final long FIRST_SESSION = 1L << 56;

    /// In place of the value of a counter that could not be changed.
    public static final String NO_VALUE = "no value";

    private static final int MAX_SWEEP_CHARS = 128 << 10;

    private final TreeListener listener;
    private final TreeMap<Long, SessionState> sessions = new TreeMap<>();

    /// Containers and znodes with a time to live.
    private final TreeSet<String> expirablePaths = new TreeSet<>();

    private final ConcurrentHashMap<Long, SessionView> publishedSessions = new ConcurrentHashMap<>();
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

    /// @param listener is shown every tree that readers may see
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

    /// The end of a session is not: it may have any number of znodes.
    @Override
    public boolean isCheapToApply(ByteBuffer command) {
        return CoordinationCommandCodec.isWrite(command);
    }

    /// Replies are [SessionOutcome]s, [WriteOutcome]s, [ImportOutcome]s, [LockOutcome]s, the value
    /// of a counter as a [Long], [BelowFloor] or [#NO_VALUE], and how often something was added to
    /// a filter, likewise.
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

    /// Moves on to a number without a change of the tree.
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
        ZnodeWriteProcessor processor = new ZnodeWriteProcessor(edit, write.session(), write.identities());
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

    /// What was done is undone by forgetting the edit; the results say which change was to blame.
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

    /// A container that never had a child waits for its first one.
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

    /// Each step of a lock has a number of its own, as changes of the tree have: a token is never given twice.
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

    /// A counter that would have fallen too low is told as it is, in [BelowFloor].
    private Object addToCounter(AddToCounter count) {
        long before = locks.counter(count.name());
        Long value = locks.addToCounter(count.name(), count.delta(), count.min());
        return before + count.delta() < count.min() ? new BelowFloor(before) : orNoValue(value);
    }

    /// A counter did not change.
    ///
    /// @param value what it is
    public record BelowFloor(long value) {}

    private static Object orNoValue(@Nullable Long value) {
        return value == null ? NO_VALUE : value;
    }

    /// Whether a key with that hash may have been added. Any thread.
    public boolean mightContain(String filter, long hash) {
        return filters.mightContain(filter, hash);
    }

    /// How often something was added to each filter. Any thread.
    public Map<String, Long> filters() {
        return filters.addCounts();
    }

    /// Whether there are containers or znodes with a time to live. Any thread.
    public boolean hasExpirableZnodes() {
        return publishedHasExpirable;
    }

    /// Containers and znodes with a time to live that a [Sweep] would delete now. Apply thread
    /// only.
    ///
    /// @param nowMs the group's time
    /// @param includeContainers whether containers are looked at
    /// @param after only paths that sort after this one
    /// @param maxPaths paths; fewer if they are long, so that they fit into one command
    public List<String> findExpired(long nowMs, boolean includeContainers, String after, int maxPaths) {
        List<String> paths = new ArrayList<>();
        int chars = 0;
        for (String path : expirablePaths.tailSet(after, false)) {
            Znode node = tree.find(path);
            if (node != null && (includeContainers || !node.isContainer()) && isExpired(node, nowMs)) {
                chars += path.length();
                if (paths.size() == maxPaths || (chars > MAX_SWEEP_CHARS && !paths.isEmpty())) {
                    break;
                }
                paths.add(path);
            }
        }
        return paths;
    }

    /// Paths that end with a session, in order. Apply thread only.
    public List<String> ephemerals(long session) {
        SessionState state = sessions.get(session);
        return state == null ? List.of() : List.copyOf(state.ephemerals);
    }

    /// Locks as they were when the tree was shown last.
    public Map<String, LockView> locks() {
        return Collections.unmodifiableMap(publishedLocks);
    }

    /// Counters that are not 0, likewise.
    public Map<String, Long> counters() {
        return Collections.unmodifiableMap(publishedCounters);
    }

    /// `listener` runs on the apply thread when a lock or a counter is shown anew.
    public void onLockChange(LockListener listener) {
        lockListeners.add(listener);
    }

    /// Hears of locks and counters.
    public interface LockListener {
        void onLockChanged(String name);

        void onCounterChanged(String name);
    }

    /// Whether a session was opened with that password and has not ended.
    public boolean isSessionValid(long session, byte[] password) {
        byte[] expected = passwords.get(session);
        return expected != null && MessageDigest.isEqual(expected, password);
    }

    /// Sessions as they were when the tree was shown last.
    public Collection<SessionView> sessions() {
        return publishedSessions.values();
    }

    /// Znodes that end with a session, when the tree was shown last.
    public int ephemeralCount() {
        return publishedEphemeralCount;
    }

    /// `null`: there is none.
    public @Nullable SessionView session(long id) {
        return publishedSessions.get(id);
    }

    /// `listener` gets each session that ended, on the apply thread, after the tree without its znodes is shown.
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
                publishedSessions.put(id, new SessionView(id, session.timeoutMs, session.generation));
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
        // Of what was never shown nobody hears that it has ended: it comes again.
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
