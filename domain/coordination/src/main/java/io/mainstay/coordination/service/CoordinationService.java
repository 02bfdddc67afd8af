package io.mainstay.coordination.service;

import io.mainstay.coordination.api.BloomFilters;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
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
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.AttachSession;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.RaiseZxid;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.command.CoordinationCommandCodec;
import io.mainstay.coordination.state.CoordinationMachine;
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
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Implements [Coordination] for one tree on top of its raft group. While this node is the leader,
/// it also expires sessions and deletes empty containers and expired TTL znodes.
public final class CoordinationService implements Coordination {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinationService.class);

    private static final long MAX_PENDING_BYTES = 64L << 20;
    private static final int PASSWORD_BYTES = 16;
    private static final long WARNING_INTERVAL_NANOS = 10_000_000_000L;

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
    private final TreeMemoryLimit memory;
    private final LargeWriteThrottle largeWrites = new LargeWriteThrottle();
    private final CommandBatcher<Object> commands;
    private final SessionTracker sessionTracker;
    private final DistributedLockService locks;
    private final IdAllocatorService ids;
    private final BloomFilterService filters;
    private final SharedCacheService caches;
    private final ZnodeSweeper sweeper;
    private final int sweepTicks;

    /// The time at which a rejected write was last logged. A race only logs one extra line.
    private volatile long warnedAtNanos;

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
            TreeMemoryLimit memory) {
        this.platform = platform;
        this.machine = machine;
        this.watches = watches;
        this.group = group;
        this.limits = limits;
        this.memory = memory;
        this.warnedAtNanos = platform.clock().nanoTime() - WARNING_INTERVAL_NANOS;
        this.containersSweptAt = platform.clock().nanoTime();
        this.sweepTicks =
                Math.clamp(limits.containerSweepMs() / TICK.toMillis(), 1, MAX_SWEEP_TICKS);
        this.commands =
                new CommandBatcher<>(
                        group, MachineId.COORDINATION, MAX_PENDING_BYTES, ProposalFailure.FACTORY);
        this.locks = new DistributedLockService(this::submit, machine, platform.clock());
        this.ids = new IdAllocatorService(locks, platform.clock(), platform.random());
        this.filters = new BloomFilterService(this::submit, machine);
        this.caches = new SharedCacheService(this, platform.clock(), platform.random());
        this.sweeper = new ZnodeSweeper(machine, group, this::proposeAsLeader);
        this.sessionTracker =
                new SessionTracker(
                        platform.clock(),
                        machine,
                        group,
                        rpc,
                        SessionHeartbeatResponse.rpcType(tree),
                        (session, done) ->
                                proposeAsLeader(
                                        new CloseSession(session.id(), session.generation()),
                                        reply -> done.run()));
    }

    /// Runs the periodic work. Called every [#TICK], from one thread.
    public void tick() {
        long now = platform.clock().nanoTime();
        locks.tick(now);
        caches.tick();
        sessionTracker.tick(now);
        if (!sessionTracker.isLeader()) {
            return;
        }
        if (++ticks % sweepTicks == 0 && machine.hasExpirableZnodes() && !sweeper.isRunning()) {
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
            submit(
                    step,
                    true,
                    outcome -> {
                        if (outcome instanceof ProposalFailure) {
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
        Znode config = tree().find(ZnodePath.CONFIG);
        if (config != null && config.aclVersion() == 0) {
            List<Acl> readOnly = List.of(new Acl(Acl.READ, AclIdentity.ANYONE));
            ZnodeChange change = new ZnodeChange.SetAcl(ZnodePath.CONFIG, readOnly, 0);
            submit(
                    new Write(0, 0, List.of(AclIdentity.SUPER), List.of(change)),
                    freesSpace,
                    outcome -> {});
        }
    }

    /// Proposes a command only if this node is the leader.
    private void proposeAsLeader(CoordinationCommand command, Consumer<Object> done) {
        commands.proposeFreeing(
                CoordinationCommandCodec.levelOf(command),
                CoordinationCommandCodec.encode(command),
                done);
    }

    private void submit(CoordinationCommand command, boolean freesSpace, Consumer<Object> done) {
        commands.submit(
                CoordinationCommandCodec.levelOf(command),
                CoordinationCommandCodec.encode(command),
                freesSpace,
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

    private static SessionOutcome toSessionOutcome(Object reply) {
        return reply instanceof ProposalFailure failure
                ? new SessionOutcome.Unavailable(failure.message())
                : (SessionOutcome) reply;
    }

    @Override
    public void closeSession(long session, int generation, Consumer<WriteOutcome> done) {
        submit(
                new CloseSession(session, generation),
                true,
                reply -> done.accept(toWriteOutcome(reply)));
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
        sessionTracker.heartbeat(session, done);
    }

    @Override
    public void write(
            long session,
            int generation,
            List<AclIdentity> identities,
            List<ZnodeChange> changes,
            Consumer<WriteOutcome> done) {
        write(
                new CommandBatcher.Chain(),
                new Write(session, generation, identities, changes),
                done);
    }

    private void write(CommandBatcher.Chain chain, Write write, Consumer<WriteOutcome> done) {
        ByteBuffer command = CoordinationCommandCodec.encode(write);
        if (command.remaining() > commands.maxCommandBytes()) {
            reject(chain, write, CoordinationError.BAD_ARGUMENTS, tooLargeMessage(command), done);
            return;
        }
        long growth = TreeMemoryLimit.growth(tree(), write.changes());
        String noMemoryReason = memory.reserve(tree(), growth);
        if (noMemoryReason != null) {
            reject(chain, write, CoordinationError.TREE_FULL, noMemoryReason, done);
            return;
        }
        int bytes = command.remaining();
        largeWrites.onSubmit(bytes);
        commands.submit(
                chain,
                CoordinationCommandCodec.levelOf(write),
                command,
                freesSpace(write.changes()),
                reply -> {
                    memory.release(growth);
                    largeWrites.onComplete(bytes);
                    done.accept(toWriteOutcome(reply));
                });
    }

    /// Fails a write without applying it. A check of an invalid path takes its place in the log, so
    /// the zxids of the session's responses stay in order.
    private void reject(
            CommandBatcher.Chain chain,
            Write write,
            CoordinationError error,
            String reason,
            Consumer<WriteOutcome> done) {
        long now = platform.clock().nanoTime();
        if (now - warnedAtNanos >= WARNING_INTERVAL_NANOS) {
            warnedAtNanos = now;
            LOG.warn("Znode write rejected: {}", reason);
        }
        List<ZnodeChange> invalid = List.of(new ZnodeChange.CheckVersion("", -1));
        write(
                chain,
                new Write(write.session(), write.generation(), List.of(), invalid),
                outcome -> done.accept(toRejection(outcome, error, write.changes().size())));
    }

    /// Turns the failure of that check into `error`, with a result for each change.
    private static WriteOutcome toRejection(
            WriteOutcome outcome, CoordinationError error, int changes) {
        if (!outcome.equals(WriteOutcome.failed(outcome.zxid(), CoordinationError.BAD_ARGUMENTS))) {
            return outcome;
        }
        List<ZnodeChangeResult> results =
                new ArrayList<>(
                        Collections.nCopies(
                                changes,
                                new ZnodeChangeResult.Failed(CoordinationError.ROLLED_BACK)));
        results.set(0, new ZnodeChangeResult.Failed(error));
        return new WriteOutcome(outcome.zxid(), results);
    }

    private String tooLargeMessage(ByteBuffer command) {
        return "%,d bytes, above the max of one command (%,d)%s"
                .formatted(
                        command.remaining(),
                        commands.maxCommandBytes(),
                        group.acceptsLargeCommands()
                                ? ""
                                : "; 'mainstay cluster finalize' raises it");
    }

    @Override
    public void importZnodes(
            long sourceZxid, List<ImportedZnode> znodes, Consumer<ImportOutcome> done) {
        Import batch = new Import(sourceZxid, znodes);
        ByteBuffer command = CoordinationCommandCodec.encode(batch);
        if (command.remaining() > commands.maxCommandBytes()) {
            done.accept(new ImportOutcome.Rejected("the batch has " + tooLargeMessage(command)));
            return;
        }
        long growth = TreeMemoryLimit.growthOfImport(tree(), znodes);
        String noMemoryReason = memory.reserve(tree(), growth);
        if (noMemoryReason != null) {
            done.accept(new ImportOutcome.Rejected(noMemoryReason));
            return;
        }
        commands.submit(
                CoordinationCommandCodec.levelOf(batch),
                command,
                false,
                reply -> {
                    memory.release(growth);
                    done.accept(toImportOutcome(reply));
                });
    }

    private static ImportOutcome toImportOutcome(Object reply) {
        return reply instanceof ProposalFailure failure
                ? new ImportOutcome.Unavailable(failure.message())
                : (ImportOutcome) reply;
    }

    private static boolean freesSpace(List<ZnodeChange> changes) {
        for (ZnodeChange change : changes) {
            if (!(change instanceof ZnodeChange.Delete)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public SessionWriter writer(long session, int generation) {
        CommandBatcher.Chain chain = new CommandBatcher.Chain();
        return new SessionWriter() {
            @Override
            public boolean hasCapacity(int bytes, Runnable onCapacity) {
                return commands.hasCapacity(onCapacity)
                        && largeWrites.hasCapacity(bytes, onCapacity);
            }

            @Override
            public void write(
                    List<AclIdentity> identities,
                    List<ZnodeChange> changes,
                    Consumer<WriteOutcome> done) {
                CoordinationService.this.write(
                        chain, new Write(session, generation, identities, changes), done);
            }
        };
    }

    private WriteOutcome toWriteOutcome(Object reply) {
        return reply instanceof ProposalFailure failure
                ? WriteOutcome.failed(
                        tree().zxid(),
                        failure.mayHaveApplied()
                                ? CoordinationError.UNKNOWN
                                : CoordinationError.UNAVAILABLE)
                : (WriteOutcome) reply;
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
        return machine.sessions();
    }

    @Override
    public int ephemeralCount() {
        return machine.ephemeralCount();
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
