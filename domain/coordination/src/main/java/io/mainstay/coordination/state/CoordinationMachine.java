package io.mainstay.coordination.state;

import io.mainstay.coordination.api.ChangeResult;
import io.mainstay.coordination.api.ChangeResult.Failed;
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
import io.mainstay.coordination.command.CoordinationCommand.Count;
import io.mainstay.coordination.command.CoordinationCommand.Forget;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Release;
import io.mainstay.coordination.command.CoordinationCommand.Remember;
import io.mainstay.coordination.command.CoordinationCommand.Sweep;
import io.mainstay.coordination.command.CoordinationCommand.Withdraw;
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
    private final TreeSet<String> passing = new TreeSet<>();

    private final ConcurrentHashMap<Long, SessionView> shownSessions = new ConcurrentHashMap<>();
    private final TreeSet<Long> changedSessions = new TreeSet<>();
    private final List<LongConsumer> endListeners = new CopyOnWriteArrayList<>();
    private List<TreeChange> unpublished = new ArrayList<>();
    private ZnodeTree tree = ZnodeTree.empty();
    private final LockTable locks = new LockTable();
    private final FilterTable filters = new FilterTable();
    private final Map<String, LockView> shownLocks = new ConcurrentHashMap<>();
    private final Map<String, Long> shownCounters = new ConcurrentHashMap<>();
    private final List<LockListener> lockListeners = new CopyOnWriteArrayList<>();
    private final Map<Long, byte[]> passwords = new ConcurrentHashMap<>();
    private boolean restored = true;
    private int ephemeralCount;
    private volatile int shownEphemeralCount;
    private volatile boolean shownPassing;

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

    /// Replies are [SessionOutcome]s, [WriteOutcome]s, [ImportOutcome]s, [LockOutcome]s, the value of a counter as a [Long], [Refused] or [#NO_VALUE], and how often something was added to a filter, likewise.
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
                    case RaiseZxid raise -> raise(raise);
                    case Acquire acquire -> acquire(acquire);
                    case Release release -> release(release);
                    case Withdraw withdraw -> withdraw(withdraw);
                    case Count count -> count(count);
                    case Remember add ->
                            orNone(filters.add(add.filter(), add.expected(), add.hashes()));
                    case Forget forget -> filters.remove(forget.filter());
                });
    }

    private SessionOutcome open(OpenSession open) {
        step(tree.zxid() + 1);
        SessionState session =
                new SessionState(FIRST_SESSION + tree.zxid(), open.password(), open.timeoutMs(), 1);
        sessions.put(session.id, session);
        return opened(session);
    }

    private SessionOutcome attach(AttachSession attach) {
        SessionState session = sessions.get(attach.session());
        if (session == null || !MessageDigest.isEqual(session.password, attach.password())) {
            return new SessionOutcome.Expired();
        }
        session.generation++;
        session.timeoutMs = attach.timeoutMs();
        return opened(session);
    }

    private SessionOutcome opened(SessionState session) {
        changedSessions.add(session.id);
        return new SessionOutcome.Open(
                session.id,
                session.timeoutMs,
                session.password.clone(),
                session.generation,
                tree.zxid());
    }

    /// Moves on to a number without a change of the tree.
    private void step(long zxid) {
        tree = new ZnodeTree(tree.root(), zxid, tree.count(), tree.dataBytes(), tree.digest());
    }

    private WriteOutcome close(long timeMs, CloseSession close) {
        @Nullable SessionState session = sessions.get(close.session());
        @Nullable CoordinationError refusal = refusal(session, close.generation());
        if (session == null || refusal != null) {
            return WriteOutcome.failed(
                    tree.zxid(), refusal == null ? CoordinationError.SESSION_EXPIRED : refusal);
        }
        sessions.remove(close.session());
        changedSessions.add(close.session());
        TreeEdit edit = new TreeEdit(tree, tree.zxid() + 1, timeMs);
        for (String path : session.ephemerals) {
            Znode node = edit.find(path);
            if (node != null) {
                Writing.remove(edit, path, node);
            }
        }
        take(edit);
        locks.end(close.session(), tree.zxid());
        return new WriteOutcome(tree.zxid(), List.of());
    }

    private static @Nullable CoordinationError refusal(
            @Nullable SessionState session, int generation) {
        if (session == null) {
            return CoordinationError.SESSION_EXPIRED;
        }
        return session.generation == generation ? null : CoordinationError.SESSION_MOVED;
    }

    private WriteOutcome write(long timeMs, Write write) {
        @Nullable CoordinationError refusal =
                write.session() == 0
                        ? null
                        : refusal(sessions.get(write.session()), write.generation());
        if (refusal != null) {
            return WriteOutcome.failed(tree.zxid(), refusal);
        }
        TreeEdit edit = new TreeEdit(tree, tree.zxid() + 1, timeMs);
        Writing writing = new Writing(edit, write.session(), write.who());
        List<ChangeResult> results = new ArrayList<>(write.changes().size());
        for (var change : write.changes()) {
            ChangeResult result = writing.make(change);
            results.add(result);
            if (result instanceof Failed) {
                return new WriteOutcome(tree.zxid(), rolledBack(results, write.changes().size()));
            }
        }
        take(edit);
        return new WriteOutcome(tree.zxid(), results);
    }

    /// What was done is undone by forgetting the edit; the results say which change was to blame.
    private static List<ChangeResult> rolledBack(List<ChangeResult> results, int count) {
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

    private void take(TreeEdit edit) {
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
                node.session() == 0 ? passing : session == null ? null : session.ephemerals;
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
        List<ChangeResult> results = new ArrayList<>();
        for (String path : sweep.paths()) {
            Znode node = edit.find(path);
            if (node != null && hasPassed(node, timeMs)) {
                Writing.remove(edit, path, node);
                results.add(new ChangeResult.Deleted());
            } else {
                results.add(new Failed(CoordinationError.NOT_EMPTY));
            }
        }
        if (!edit.changes().isEmpty()) {
            take(edit);
        }
        return new WriteOutcome(tree.zxid(), results);
    }

    /// A container that never had a child waits for its first one.
    private static boolean hasPassed(Znode node, long nowMs) {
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
        take(edit);
        // An overwritten znode may have changed its kind.
        for (ImportedZnode znode : batch.znodes()) {
            if (znode.owner() == 0) {
                passing.remove(znode.path());
            } else {
                passing.add(znode.path());
            }
        }
        return new ImportOutcome.Imported(tree.zxid());
    }

    private WriteOutcome raise(RaiseZxid raise) {
        if (raise.zxid() > tree.zxid()) {
            step(raise.zxid());
        }
        return new WriteOutcome(tree.zxid(), List.of());
    }

    /// Each step of a lock has a number of its own, as changes of the tree have: a token is never given twice.
    private LockOutcome acquire(Acquire acquire) {
        if (!sessions.containsKey(acquire.request().session())) {
            return new LockOutcome.Refused(LockOutcome.Reason.SESSION_EXPIRED);
        }
        step(tree.zxid() + 1);
        return locks.acquire(acquire.request(), acquire.waits(), tree.zxid());
    }

    private LockOutcome release(Release release) {
        step(tree.zxid() + 1);
        return locks.release(release.session(), release.name(), release.holder(), tree.zxid());
    }

    private LockOutcome withdraw(Withdraw withdraw) {
        step(tree.zxid() + 1);
        return locks.withdraw(withdraw.session(), withdraw.name(), withdraw.holder(), tree.zxid());
    }

    /// A counter that would have fallen too low is told as it is, in [Refused].
    private Object count(Count count) {
        long before = locks.counter(count.name());
        Long value = locks.add(count.name(), count.more(), count.least());
        return before + count.more() < count.least() ? new Refused(before) : orNone(value);
    }

    /// A counter did not change.
    ///
    /// @param value what it is
    public record Refused(long value) {}

    private static Object orNone(@Nullable Long value) {
        return value == null ? NO_VALUE : value;
    }

    /// Whether a key with that hash may have been added. Any thread.
    public boolean mayHave(String filter, long hash) {
        return filters.mayHave(filter, hash);
    }

    /// How often something was added to each filter. Any thread.
    public Map<String, Long> filters() {
        return filters.added();
    }

    /// Whether there are containers or znodes with a time to live. Any thread.
    public boolean hasPassing() {
        return shownPassing;
    }

    /// Containers and znodes with a time to live that a [Sweep] would delete now. Apply thread only.
    ///
    /// @param nowMs the group's time
    /// @param containersToo whether containers are looked at
    /// @param after only paths that sort after this one
    /// @param most paths; fewer if they are long, so that they fit into one command
    public List<String> passed(long nowMs, boolean containersToo, String after, int most) {
        List<String> paths = new ArrayList<>();
        int chars = 0;
        for (String path : passing.tailSet(after, false)) {
            Znode node = tree.find(path);
            if (node != null && (containersToo || !node.isContainer()) && hasPassed(node, nowMs)) {
                chars += path.length();
                if (paths.size() == most || (chars > MAX_SWEEP_CHARS && !paths.isEmpty())) {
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
        return Collections.unmodifiableMap(shownLocks);
    }

    /// Counters that are not 0, likewise.
    public Map<String, Long> counters() {
        return Collections.unmodifiableMap(shownCounters);
    }

    /// `listener` runs on the apply thread when a lock or a counter is shown anew.
    public void onLockChange(LockListener listener) {
        lockListeners.add(listener);
    }

    /// Hears of locks and counters.
    public interface LockListener {
        void lock(String name);

        void counter(String name);
    }

    /// Whether a session was opened with that password and has not ended.
    public boolean proves(long session, byte[] password) {
        byte[] own = passwords.get(session);
        return own != null && MessageDigest.isEqual(own, password);
    }

    /// Sessions as they were when the tree was shown last.
    public Collection<SessionView> sessions() {
        return shownSessions.values();
    }

    /// Znodes that end with a session, when the tree was shown last.
    public int ephemeralCount() {
        return shownEphemeralCount;
    }

    /// `null`: there is none.
    public @Nullable SessionView session(long id) {
        return shownSessions.get(id);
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
                shownSessions.remove(id);
                passwords.remove(id);
                ended.add(id);
            } else {
                passwords.put(id, session.password);
                shownSessions.put(id, new SessionView(id, session.timeoutMs, session.generation));
            }
        }
        changedSessions.clear();
        shownEphemeralCount = ephemeralCount;
        shownPassing = !passing.isEmpty();
        List<TreeChange> changes = unpublished;
        unpublished = new ArrayList<>();
        if (restored) {
            restored = false;
            listener.replaced(tree);
        } else {
            listener.changed(tree, changes);
        }
        publishLocks();
        ended.forEach(id -> endListeners.forEach(one -> one.accept(id)));
    }

    private void publishLocks() {
        for (String name : locks.takeChangedLocks()) {
            LockView lock = locks.lock(name);
            if (lock == null) {
                shownLocks.remove(name);
            } else {
                shownLocks.put(name, lock);
            }
            lockListeners.forEach(listener -> listener.lock(name));
        }
        for (String name : locks.takeChangedCounters()) {
            long value = locks.counter(name);
            if (value == 0) {
                shownCounters.remove(name);
            } else {
                shownCounters.put(name, value);
            }
            lockListeners.forEach(listener -> listener.counter(name));
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        frozenState().snapshot(sink);
    }

    @Override
    public FrozenState frozenState() {
        return TreeSnapshot.frozen(tree, sessions.values(), locks, filters);
    }

    @Override
    public void restore(int version, ByteBuffer section) {
        // Of what was never shown nobody hears that it has ended: it comes again.
        changedSessions.clear();
        changedSessions.addAll(shownSessions.keySet());
        sessions.clear();
        passing.clear();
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
