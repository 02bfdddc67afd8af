package io.mainstay.coordination.service;

import io.mainstay.coordination.api.Caches;
import io.mainstay.coordination.api.Change;
import io.mainstay.coordination.api.ChangeResult;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.api.Filters;
import io.mainstay.coordination.api.Ids;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.Locks;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.coordination.api.SessionWriter;
import io.mainstay.coordination.api.WriteOutcome;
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
import io.mainstay.coordination.tree.Identity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.Watches;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.question.PeerRpc;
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

/// One tree over the raft group that holds it. While this node leads the group it ends silent sessions and sweeps what has passed its time.
public final class CoordinationService implements Coordination {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinationService.class);

    private static final long MAX_PENDING_BYTES = 64L << 20;
    private static final int PASSWORD_BYTES = 16;
    private static final long WARNING_INTERVAL_NANOS = 10_000_000_000L;

    /// The step of a new ZooKeeper epoch, for a zxid that is already ahead of the clock.
    private static final long ZXID_EPOCH = 1L << 32;

    static final Duration TICK = Duration.ofMillis(100);

    /// How often znodes that have outlived their time are looked for, in ticks: as often as containers, but once a second at least.
    private static final int MOST_SWEEP_TICKS = 10;

    private final Platform platform;
    private final CoordinationMachine machine;
    private final Watches watches;
    private final RaftGroup group;
    private final CoordinationLimits limits;
    private final TreeMemoryLimit memory;
    private final LargeWriteThrottle largeWrites = new LargeWriteThrottle();
    private final CommandBatcher<Object> commands;
    private final SessionKeeper keeper;
    private final LockService locks;
    private final IdService ids;
    private final FilterService filters;
    private final CacheService caches;
    private final ZnodeSweeper sweeper;
    private final int sweepTicks;

    /// When a rejected write was logged last. A race only logs a line more.
    private volatile long warnedAtNanos;

    /// Ticker only.
    private int ticks;

    private long containersSweptAt;

    /// @param watches the listener of `machine`
    /// @param group where `machine` lives
    /// @param questions to other nodes
    /// @param tree its number
    public CoordinationService(
            Platform platform,
            CoordinationMachine machine,
            Watches watches,
            RaftGroup group,
            PeerRpc questions,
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
                Math.clamp(limits.containerSweepMs() / TICK.toMillis(), 1, MOST_SWEEP_TICKS);
        this.commands =
                new CommandBatcher<>(
                        group, MachineId.COORDINATION, MAX_PENDING_BYTES, Unanswered.REPLIES);
        this.locks = new LockService(this::submit, machine, platform.clock());
        this.ids = new IdService(locks, platform.clock(), platform.random());
        this.filters = new FilterService(this::submit, machine);
        this.caches = new CacheService(this, platform.clock(), platform.random());
        this.sweeper = new ZnodeSweeper(machine, group, this::decide);
        this.keeper =
                new SessionKeeper(
                        platform.clock(),
                        machine,
                        group,
                        questions,
                        HeardSessions.question(tree),
                        (session, done) ->
                                decide(
                                        new CloseSession(session.id(), session.generation()),
                                        answer -> done.run()));
    }

    /// Does what time brings. Every [#TICK], on one thread.
    public void tick() {
        long now = platform.clock().nanoTime();
        locks.tick(now);
        caches.tick();
        keeper.tick(now);
        if (!keeper.leads()) {
            return;
        }
        if (++ticks % sweepTicks == 0 && machine.hasPassing() && !sweeper.isRunning()) {
            boolean containersToo =
                    now - containersSweptAt >= limits.containerSweepMs() * 1_000_000L;
            containersSweptAt = containersToo ? now : containersSweptAt;
            sweeper.start(containersToo);
        }
    }

    /// Makes sure that nothing is handed out again that was handed out after the state that this
    /// tree was restored to.
    ///
    /// The zxid jumps to the current time in microseconds. A tree makes far fewer than a million
    /// changes per second, so that is above every zxid of the lost history, also after repeated
    /// restores. All sessions expire: their clients have seen changes that are gone, and their locks
    /// may have had other holders since.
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
                        if (outcome instanceof Unanswered) {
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
    private void protectConfig(boolean freeing) {
        Znode config = tree().find(ZnodePath.CONFIG);
        if (config != null && config.accessVersion() == 0) {
            List<Acl> readOnly = List.of(new Acl(Acl.READ, Identity.ANYONE));
            Change change = new Change.SetAccess(ZnodePath.CONFIG, readOnly, 0);
            submit(
                    new Write(0, 0, List.of(Identity.SUPER), List.of(change)),
                    freeing,
                    outcome -> {});
        }
    }

    /// Of the leader alone.
    private void decide(CoordinationCommand command, Consumer<Object> done) {
        commands.proposeFreeing(
                CoordinationCommandCodec.levelOf(command),
                CoordinationCommandCodec.encode(command),
                done);
    }

    private void submit(CoordinationCommand command, boolean freeing, Consumer<Object> done) {
        commands.submit(
                CoordinationCommandCodec.levelOf(command),
                CoordinationCommandCodec.encode(command),
                freeing,
                done);
    }

    @Override
    public Locks locks() {
        return locks;
    }

    @Override
    public Ids ids() {
        return ids;
    }

    @Override
    public Filters filters() {
        return filters;
    }

    @Override
    public Caches caches() {
        return caches;
    }

    @Override
    public ZnodeTree tree() {
        return watches.tree();
    }

    @Override
    public Watches watches() {
        return watches;
    }

    @Override
    public void open(int timeoutMs, Consumer<SessionOutcome> done) {
        if (machine.sessions().size() >= limits.sessions()) {
            done.accept(
                    new SessionOutcome.Unavailable(
                            "there are %d sessions, the most there may be"
                                    .formatted(limits.sessions())));
            return;
        }
        protectConfig(false);
        submit(
                new OpenSession(limits.sessionMs(timeoutMs), Secrets.bytes(PASSWORD_BYTES)),
                false,
                answer -> done.accept(session(answer)));
    }

    @Override
    public void attach(
            long session, byte[] password, int timeoutMs, Consumer<SessionOutcome> done) {
        heard(session);
        protectConfig(true);
        submit(
                new AttachSession(session, password, limits.sessionMs(timeoutMs)),
                true,
                answer -> done.accept(session(answer)));
    }

    private static SessionOutcome session(Object answer) {
        return answer instanceof Unanswered none
                ? new SessionOutcome.Unavailable(none.message())
                : (SessionOutcome) answer;
    }

    @Override
    public void close(long session, int generation, Consumer<WriteOutcome> done) {
        submit(new CloseSession(session, generation), true, answer -> done.accept(written(answer)));
    }

    @Override
    public void end(long session, Consumer<WriteOutcome> done) {
        SessionView view = machine.session(session);
        close(session, view == null ? 0 : view.generation(), done);
    }

    @Override
    public boolean proves(long session, byte[] password) {
        return machine.proves(session, password);
    }

    @Override
    public void heard(long session) {
        keeper.heard(session);
    }

    @Override
    public void beat(long session, Consumer<Boolean> done) {
        keeper.beat(session, done);
    }

    @Override
    public void write(
            long session,
            int generation,
            List<Identity> who,
            List<Change> changes,
            Consumer<WriteOutcome> done) {
        write(new CommandBatcher.Chain(), new Write(session, generation, who, changes), done);
    }

    private void write(CommandBatcher.Chain chain, Write write, Consumer<WriteOutcome> done) {
        ByteBuffer command = CoordinationCommandCodec.encode(write);
        if (command.remaining() > commands.maxCommandBytes()) {
            reject(chain, write, CoordinationError.BAD_ARGUMENTS, tooLarge(command), done);
            return;
        }
        long growth = TreeMemoryLimit.growth(tree(), write.changes());
        String full = memory.reserve(tree(), growth);
        if (full != null) {
            reject(chain, write, CoordinationError.TREE_FULL, full, done);
            return;
        }
        int bytes = command.remaining();
        largeWrites.onSubmit(bytes);
        commands.submit(
                chain,
                CoordinationCommandCodec.levelOf(write),
                command,
                isFreeing(write.changes()),
                answer -> {
                    memory.release(growth);
                    largeWrites.onComplete(bytes);
                    done.accept(written(answer));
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
            LOG.warn("Write of znodes rejected: {}", reason);
        }
        List<Change> invalid = List.of(new Change.CheckVersion("", -1));
        write(
                chain,
                new Write(write.session(), write.generation(), List.of(), invalid),
                outcome -> done.accept(rejected(outcome, error, write.changes().size())));
    }

    /// Turns the failure of that check into `error`, with a result for each change.
    private static WriteOutcome rejected(
            WriteOutcome outcome, CoordinationError error, int changes) {
        if (!outcome.equals(WriteOutcome.failed(outcome.zxid(), CoordinationError.BAD_ARGUMENTS))) {
            return outcome;
        }
        List<ChangeResult> results =
                new ArrayList<>(
                        Collections.nCopies(
                                changes, new ChangeResult.Failed(CoordinationError.ROLLED_BACK)));
        results.set(0, new ChangeResult.Failed(error));
        return new WriteOutcome(outcome.zxid(), results);
    }

    private String tooLarge(ByteBuffer command) {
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
            done.accept(new ImportOutcome.Rejected("the batch has " + tooLarge(command)));
            return;
        }
        long growth = TreeMemoryLimit.growthOfImport(tree(), znodes);
        String full = memory.reserve(tree(), growth);
        if (full != null) {
            done.accept(new ImportOutcome.Rejected(full));
            return;
        }
        commands.submit(
                CoordinationCommandCodec.levelOf(batch),
                command,
                false,
                answer -> {
                    memory.release(growth);
                    done.accept(imported(answer));
                });
    }

    private static ImportOutcome imported(Object answer) {
        return answer instanceof Unanswered none
                ? new ImportOutcome.Unavailable(none.message())
                : (ImportOutcome) answer;
    }

    private static boolean isFreeing(List<Change> changes) {
        for (Change change : changes) {
            if (!(change instanceof Change.Delete)) {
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
            public boolean hasRoom(int bytes, Runnable later) {
                return commands.hasCapacity(later) && largeWrites.hasRoom(bytes, later);
            }

            @Override
            public void write(
                    List<Identity> who, List<Change> changes, Consumer<WriteOutcome> done) {
                CoordinationService.this.write(
                        chain, new Write(session, generation, who, changes), done);
            }
        };
    }

    private WriteOutcome written(Object answer) {
        return answer instanceof Unanswered none
                ? WriteOutcome.failed(
                        tree().zxid(),
                        none.happened() ? CoordinationError.UNKNOWN : CoordinationError.UNAVAILABLE)
                : (WriteOutcome) answer;
    }

    @Override
    public void sync(Runnable ready, Consumer<String> failed) {
        group.awaitReadable(ready, outcome -> failed.accept(outcome.toString()));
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
            return Mode.ALONE;
        }
        return keeper.leads() ? Mode.LEADER : Mode.FOLLOWER;
    }

    @Override
    public void changesInTurns(Executor endOfTurn) {
        group.enableInlineCommit(endOfTurn);
    }

    @Override
    public CoordinationLimits limits() {
        return limits;
    }
}
