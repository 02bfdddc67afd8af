package io.mainstay.coordination.service;

import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.NamespaceCache;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.Result;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.coordination.api.BloomFilters;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.api.DistributedLocks;
import io.mainstay.coordination.api.IdAllocator;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.api.SessionWriter;
import io.mainstay.coordination.api.SharedCaches;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.AttachSession;
import io.mainstay.coordination.command.CoordinationCommand.BindSession;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.state.NamespaceState;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.SessionTracker;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Implements [Coordination] for one namespace of a tree, on top of the tree's raft group. While
/// this node is the leader, it also expires sessions and deletes empty containers and expired TTL
/// znodes. The instance for `default` creates the others and drives their periodic work.
public final class CoordinationService implements Coordination {

    private static final long MAX_PENDING_BYTES = 64L << 20;
    private static final int PASSWORD_BYTES = 16;

    /// The step of a new ZooKeeper epoch, for a zxid that is already ahead of the clock.
    private static final long ZXID_EPOCH = 1L << 32;

    static final Duration TICK = Duration.ofMillis(100);

    /// Max ticks between checks for expired TTL znodes. They are checked as often as containers,
    /// and at least once a second.
    private static final int MAX_SWEEP_TICKS = 10;

    private final Platform platform;
    private final CoordinationMachine machine;
    private final WatchManager watches;
    private final RaftGroup group;
    private final CoordinationLimits limits;
    private final NamespaceState state;
    private final CoordinationService base;

    /// The instances for the other namespaces; shared by all.
    private final NamespaceCache<CoordinationService> others;

    private final NamespaceCommands scope;
    private final ZnodeWriteService writes;
    private final CommandWriter<Object> commands;
    private final SessionTracker sessionTracker;
    private final DistributedLockService locks;
    private final IdAllocatorService ids;
    private final BloomFilterService filters;
    private final SharedCacheService caches;
    private final ZnodeSweeper sweeper;
    private final int sweepTicks;

    /// Ticker thread only.
    private int ticks;

    private long containersSweptAt;

    /// @param watches the listener of `machine`
    /// @param group the raft group that hosts `machine`
    /// @param rpc sends requests to other nodes
    /// @param tree the tree number
    public CoordinationService(
            Platform platform,
            CoordinationMachine machine,
            WatchManager watches,
            RaftGroup group,
            PeerRpc rpc,
            int tree,
            CoordinationLimits limits,
            StoreMemory memory,
            NamespaceQuota.Lookup quotas) {
        this.platform = platform;
        this.machine = machine;
        this.watches = watches;
        this.group = group;
        this.limits = limits;
        this.state = machine.defaultNamespace();
        this.base = this;
        this.others = new NamespaceCache<>(namespace -> new CoordinationService(this, namespace));
        this.scope = NamespaceCommands.inDefault(quotas);
        this.containersSweptAt = platform.clock().nanoTime();
        this.sweepTicks =
                Math.clamp(limits.containerSweepMs() / TICK.toMillis(), 1, MAX_SWEEP_TICKS);
        this.commands = new CommandWriter<>(group, MachineId.COORDINATION, MAX_PENDING_BYTES);
        this.writes =
                new ZnodeWriteService(
                        machine,
                        watches,
                        commands,
                        scope,
                        memory,
                        platform.memory().pool(PoolKind.ZNODE_WRITES),
                        platform.clock());
        this.locks = new DistributedLockService(withAdmission(), machine, state, platform.clock());
        // Ids are shared by all namespaces, so no quota applies to their counters.
        this.ids =
                new IdAllocatorService(
                        new DistributedLockService(
                                this::submitShared, machine, state, platform.clock()),
                        platform.clock(),
                        platform.random());
        this.filters = new BloomFilterService(withAdmission(), state);
        this.caches = new SharedCacheService(this, platform.clock(), platform.random());
        this.sweeper = new ZnodeSweeper(state, group, this::proposeAsLeader);
        this.sessionTracker =
                new SessionTracker(
                        platform.clock(),
                        new TreeSessions(machine),
                        group,
                        rpc,
                        RpcMethod.Numbers.COORDINATION_HEARTBEATS + tree - 1);
    }

    private CoordinationService(CoordinationService base, String namespace) {
        this.base = base;
        this.others = base.others;
        this.platform = base.platform;
        this.machine = base.machine;
        this.group = base.group;
        this.limits = base.limits;
        this.sweepTicks = base.sweepTicks;
        this.commands = base.commands;
        this.sessionTracker = base.sessionTracker;
        this.ids = base.ids;
        this.containersSweptAt = platform.clock().nanoTime();
        this.state = machine.namespace(namespace);
        this.watches = base.watches.in(namespace);
        this.scope = base.scope.in(namespace);
        this.writes = base.writes.in(scope, watches);
        this.locks = new DistributedLockService(withAdmission(), machine, state, platform.clock());
        this.filters = new BloomFilterService(withAdmission(), state);
        this.caches = new SharedCacheService(this, platform.clock(), platform.random());
        this.sweeper = new ZnodeSweeper(state, group, this::proposeAsLeader);
    }

    @Override
    public CoordinationService in(String namespace) {
        if (namespace.equals(NamespaceName.DEFAULT)) {
            return base;
        }
        return others.get(namespace);
    }

    @Override
    public String namespace() {
        return state.name();
    }

    /// Runs the periodic work of all namespaces. Called every [#TICK], from one thread.
    public void tick() {
        long now = platform.clock().nanoTime();
        sessionTracker.tick(now);
        base.tickNamespace(now);
        for (String namespace : machine.otherNamespaces()) {
            in(namespace).tickNamespace(now);
        }
    }

    /// Replies whether the namespace is gone; see [CoordinationCommand.RemoveNamespace].
    void removeNamespace(String namespace, Consumer<Result<Object>> done) {
        submitShared(new CoordinationCommand.RemoveNamespace(namespace), true, done);
    }

    /// Frees the memory of deleted namespaces. Call it periodically on the instance for `default`.
    void releaseDeleted(KnownNamespaces known) {
        for (String namespace : machine.otherNamespaces()) {
            if (!known.exists(namespace)) {
                group.execute(() -> release(namespace, known), () -> {});
            }
        }
    }

    private void release(String namespace, KnownNamespaces known) {
        if (machine.isTransient(namespace)) {
            others.removeIfDeleted(
                    namespace,
                    known,
                    () -> {
                        // In this order, so that a new state never gets the old listener.
                        watches.forget(namespace);
                        machine.forget(namespace);
                    });
        }
    }

    private void tickNamespace(long now) {
        locks.tick(now);
        caches.tick();
        if (!sessionTracker.isLeader()) {
            return;
        }
        if (++ticks % sweepTicks == 0 && state.hasExpirableZnodes() && !sweeper.isRunning()) {
            boolean includeContainers =
                    now - containersSweptAt >= limits.containerSweepMs() * 1_000_000L;
            containersSweptAt = includeContainers ? now : containersSweptAt;
            sweeper.start(includeContainers);
        }
    }

    /// Makes sure that nothing is handed out again that was handed out after the state that this
    /// tree was restored to.
    ///
    /// The zxid jumps to the current time in microseconds. A tree makes far fewer than a million
    /// changes per second, so that is above every zxid of the lost history, also after repeated
    /// restores. All sessions expire: their clients have seen changes that are gone, and their
    /// locks may have had other holders since.
    ///
    /// @return whether all of it was applied
    CompletableFuture<Boolean> fenceLostHistory() {
        long nowMicros = platform.clock().wallMs() * 1_000;
        long zxid = tree().zxid();
        List<CoordinationCommand> steps = new ArrayList<>();
        steps.add(new RaiseZxid(nowMicros > zxid ? nowMicros : zxid + ZXID_EPOCH));
        machine.sessions().stream()
                .sorted(Comparator.comparingLong(SessionView::id))
                .forEach(
                        session -> steps.add(new CloseSession(session.id(), session.generation())));
        steps.add(ids.skipReserved());
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(steps.size());
        for (CoordinationCommand step : steps) {
            submitShared(
                    step,
                    true,
                    outcome -> {
                        if (!outcome.isApplied()) {
                            applied.complete(false);
                        } else if (left.decrementAndGet() == 0) {
                            applied.complete(true);
                        }
                    });
        }
        return applied;
    }

    /// Makes `/zookeeper/config` read-only, as it is in ZooKeeper, before a client gets a session.
    /// A command does it because the initial tree must stay as it is for old logs to replay.
    private void protectConfig(boolean freesSpace) {
        Znode config = base.tree().find(ZnodePath.CONFIG);
        if (config != null && config.aclVersion() == 0) {
            List<Acl> readOnly = List.of(new Acl(Acl.READ, AclIdentity.ANYONE));
            ZnodeChange change = new ZnodeChange.SetAcl(ZnodePath.CONFIG, readOnly, 0);
            submitShared(
                    new Write(0, 0, List.of(AclIdentity.SUPER), List.of(change)),
                    freesSpace,
                    outcome -> {});
        }
    }

    /// Proposes a command only if this node is the leader.
    private void proposeAsLeader(CoordinationCommand command, Consumer<Result<Object>> done) {
        CoordinationCommand scoped = scope.wrap(command);
        commands.writeAsLeader(EncodedCommand.of(CoordinationCommand.CODEC, scoped, true), done);
    }

    private LockAdmission withAdmission() {
        return new LockAdmission(platform.memory().store(StoreKind.LOCKS), state, this::submit);
    }

    private void submit(
            CoordinationCommand command, boolean freesSpace, Consumer<Result<Object>> done) {
        submitShared(scope.wrap(command), freesSpace, done);
    }

    /// Submits a command as it is, regardless of this instance's namespace and its quotas.
    private void submitShared(
            CoordinationCommand command, boolean freesSpace, Consumer<Result<Object>> done) {
        // As a chain, so that pipelined znode writes that fill the memory do not lock out sessions.
        commands.write(
                new CommandBatcher.Chain(),
                EncodedCommand.of(CoordinationCommand.CODEC, command, freesSpace),
                done);
    }

    @Override
    public DistributedLocks locks() {
        return locks;
    }

    @Override
    public IdAllocator ids() {
        return ids;
    }

    @Override
    public BloomFilters filters() {
        return filters;
    }

    @Override
    public SharedCaches caches() {
        return caches;
    }

    @Override
    public ZnodeTree tree() {
        return watches.tree();
    }

    @Override
    public WatchManager watches() {
        return watches;
    }

    @Override
    public void openSession(int timeoutMs, Consumer<SessionOutcome> done) {
        if (machine.sessions().size() >= limits.sessions()) {
            done.accept(
                    new SessionOutcome.Unavailable(
                            "the limit of %d sessions is reached".formatted(limits.sessions())));
            return;
        }
        protectConfig(false);
        submit(
                new OpenSession(
                        limits.negotiateTimeoutMs(timeoutMs), Secrets.bytes(PASSWORD_BYTES)),
                false,
                reply -> done.accept(toSessionOutcome(reply)));
    }

    @Override
    public void attachSession(
            long session, byte[] password, int timeoutMs, Consumer<SessionOutcome> done) {
        touchSession(session);
        protectConfig(true);
        submit(
                new AttachSession(session, password, limits.negotiateTimeoutMs(timeoutMs)),
                true,
                reply -> done.accept(toSessionOutcome(reply)));
    }

    @Override
    public void bindSession(long session, int generation, Consumer<SessionOutcome> done) {
        submit(
                new BindSession(session, generation),
                true,
                reply -> done.accept(toSessionOutcome(reply)));
    }

    @Override
    public @Nullable SessionView session(long id) {
        return machine.session(id);
    }

    private static SessionOutcome toSessionOutcome(Result<Object> result) {
        return result.map(SessionOutcome.class::cast)
                .orElse(SessionOutcome.Unavailable::new, SessionOutcome.Unavailable::new);
    }

    @Override
    public void closeSession(long session, int generation, Consumer<WriteOutcome> done) {
        submit(
                new CloseSession(session, generation),
                true,
                reply -> done.accept(writes.toWriteOutcome(reply)));
    }

    @Override
    public void terminateSession(long session, Consumer<WriteOutcome> done) {
        SessionView view = machine.session(session);
        closeSession(session, view == null ? 0 : view.generation(), done);
    }

    @Override
    public boolean isSessionValid(long session, byte[] password) {
        return machine.isSessionValid(session, password);
    }

    @Override
    public void touchSession(long session) {
        sessionTracker.touch(session);
    }

    @Override
    public void heartbeat(long session, Consumer<Boolean> done) {
        sessionTracker.heartbeat(
                session, liveness -> done.accept(liveness == SessionTracker.Liveness.ALIVE));
    }

    @Override
    public void write(
            long session,
            int generation,
            List<AclIdentity> identities,
            List<ZnodeChange> changes,
            Consumer<WriteOutcome> done) {
        writes.write(
                new CommandBatcher.Chain(),
                new Write(session, generation, identities, changes),
                done);
    }

    @Override
    public void importZnodes(
            long sourceZxid, List<ImportedZnode> znodes, Consumer<ImportOutcome> done) {
        writes.importZnodes(sourceZxid, znodes, done);
    }

    @Override
    public SessionWriter writer(long session, int generation) {
        return writes.writer(session, generation);
    }

    @Override
    public void sync(Runnable onReady, Consumer<String> onFailure) {
        group.awaitReadable(onReady, outcome -> onFailure.accept(outcome.toString()));
    }

    @Override
    public void ephemerals(long session, Consumer<List<String>> done) {
        group.execute(() -> done.accept(machine.ephemerals(session)), () -> done.accept(List.of()));
    }

    @Override
    public Collection<SessionView> sessions() {
        return machine.sessions().stream()
                .filter(session -> session.namespace().equals(namespace()))
                .toList();
    }

    @Override
    public int ephemeralCount() {
        return state.ephemeralCount();
    }

    @Override
    public void onSessionEnd(LongConsumer listener) {
        machine.onSessionEnd(listener);
    }

    @Override
    public boolean isServing() {
        return group.hasLiveLeader();
    }

    @Override
    public boolean hasFailed() {
        return group.isPermanentlyFenced();
    }

    @Override
    public long expiredSessionCount() {
        return sessionTracker.expiredCount();
    }

    @Override
    public Mode mode() {
        if (group.status().voters().size() == 1) {
            return Mode.STANDALONE;
        }
        return sessionTracker.isLeader() ? Mode.LEADER : Mode.FOLLOWER;
    }

    @Override
    public void batchWritesPerIteration(Executor endOfIteration) {
        group.enableInlineCommit(endOfIteration);
    }

    @Override
    public CoordinationLimits limits() {
        return limits;
    }
}
