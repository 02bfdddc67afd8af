package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.log.JournalSyncPolicy;
import io.mainstay.kernel.group.proposal.CommitLinger;
import io.mainstay.kernel.group.transport.IoPoller;
import io.mainstay.kernel.group.transport.RaftOutbox;
import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Runs the raft groups of one [shard][ShardLayout] on its driver and its apply thread. All shards
/// share the sync thread of the [RaftSchedulerPool].
///
/// ```
/// propose → driver: append, poll, flush → sync thread: fdatasync → apply thread: apply, publish, reply
/// ```
/// The driver keeps working during a sync; what arrives meanwhile forms the next group commit.
/// Under light load the driver syncs and applies its writes itself, see [#driveAndSync]. A sole
/// voter's [io.mainstay.kernel.group.Durability#LEADER_MEMORY] entries go straight from the driver
/// to the apply thread. They are synced with other entries, or after a delay ([JournalSyncPolicy]).
public final class RaftScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(RaftScheduler.class);
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Max bytes that the driver syncs and applies inline: about what it appends in the time that
    /// another thread needs to wake up.
    private static final int MAX_INLINE_BYTES = 64 << 10;

    /// An inline iteration does not wake the driver thread if that thread's timer is at most this
    /// late. The engines count in milliseconds, so a deadline shifts slightly with each iteration.
    private static final long TICK_TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /// The same tolerance for the deadline of lingering commands.
    private static final long COMMIT_TOLERANCE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /// Interval at which the conditions of [#runWhen] are checked.
    private static final long CONDITION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private record ConditionalTask(BooleanSupplier condition, Runnable task) {}

    private final Platform platform;
    private final Journal journal;
    private final GroupWiring wiring;
    private final List<GroupRunner> hosted;
    private final Runnable onGroupReady;
    public final WorkSignal driverSignal = new WorkSignal();
    public final WorkSignal syncSignal;
    public final WorkSignal applySignal = new WorkSignal();
    public final CommitLinger commitLinger;
    final SharedHeartbeats heartbeats;
    private final Queue<Runnable> driverTasks = new ConcurrentLinkedQueue<>();

    /// Guarded by the driver's lock.
    private final List<ConditionalTask> conditionalTasks = new ArrayList<>();

    private final GroupTickOrder tickOrder;

    private final RaftOutbox outbox;
    private final JournalSyncPolicy syncPolicy;
    private final RaftSchedulerPool pool;
    private final int shard;

    /// Whether a sync must wake the driver. A sole voter's driver has nothing to do after most
    /// syncs, and a wake-up costs as much as the work itself.
    private volatile boolean driverWaitsForSync;

    /// Whether anything besides the outbox waits for a sync. Guarded by the driver's lock.
    private boolean groupsWaitForSync;

    /// Whether the last iteration has requested a sync. Guarded by the driver's lock.
    private boolean syncRequested;

    /// This driver has flushed the journal up to here. Guarded by the driver's lock.
    private long flushedUpTo;

    /// The time at which the driver thread runs if it is not woken earlier.
    private volatile long driverDueAt;

    /// The time at which the raft groups need their next iteration. Guarded by the driver's lock.
    private long nextTickAt;

    /// Whether commands were lingering after the last iteration, and until when. Guarded by the
    /// driver's lock.
    private boolean lingering;

    private long commitAt;

    /// The deadline of an inline worker's timer for lingering commands; in the past if there is
    /// none. That timer wakes no thread if the target is reached earlier. Guarded by the driver's
    /// lock.
    private long inlineTimerAt;

    /// @param hosted the shard's groups; the list may change
    /// @param onGroupReady runs when one of them first becomes ready
    RaftScheduler(
            RaftSchedulerPool pool,
            int shard,
            Platform platform,
            Journal journal,
            GroupWiring wiring,
            List<GroupRunner> hosted,
            Runnable onGroupReady) {
        this.pool = pool;
        this.shard = shard;
        this.syncSignal = pool.syncSignal;
        this.platform = platform;
        this.journal = journal;
        this.wiring = wiring;
        this.hosted = hosted;
        this.onGroupReady = onGroupReady;
        this.outbox = new RaftOutbox(wiring.link(), shard, journal);
        this.heartbeats =
                new SharedHeartbeats(
                        hosted, outbox, wiring.timeouts(), platform.clock().nanoTime());
        // No inline workers if other nodes wait for the driver. Nor for several data shards: an
        // event loop would run them, and their syncs, one after another.
        if (shard == ShardLayout.CONTROL_SHARD
                || shard == wiring.shards().keyspaceShard()
                || wiring.shards().dataShards() == 1) {
            driverSignal.allowInlineWork(wiring::isStandalone, this::driveInline);
        }
        this.commitLinger = new CommitLinger(platform.clock(), driverSignal::wake);
        this.syncPolicy = new JournalSyncPolicy(journal, platform.clock());
        this.tickOrder = new GroupTickOrder(hosted, journal, wiring.bulkBytes());
    }

    boolean isStandalone() {
        return wiring.isStandalone();
    }

    RaftOutbox outbox() {
        return outbox;
    }

    /// Runs a task in the driver's next iteration, and ticks all groups in it.
    public void runOnDriver(Runnable task) {
        runForOneGroup(
                () -> {
                    task.run();
                    activateAll();
                });
    }

    /// Like [#runOnDriver], for a task that itself marks its group as [active][LocalGroup#active].
    public void runForOneGroup(Runnable task) {
        driverTasks.add(task);
        driverSignal.wake();
    }

    /// Runs a task on the driver once the condition holds. The journal is synced promptly
    /// meanwhile. Driver thread only.
    void runWhen(BooleanSupplier condition, Runnable task) {
        conditionalTasks.add(new ConditionalTask(condition, task));
    }

    private void runConditionalTasks() {
        for (ConditionalTask each : List.copyOf(conditionalTasks)) {
            if (each.condition.getAsBoolean()) {
                conditionalTasks.remove(each);
                each.task.run();
            }
        }
    }

    void start() {
        Runnable driving = () -> pool.runLoop(driverSignal, this::driverIteration);
        IoPoller poller = wiring.link().ioPoller(shard);
        if (poller == null) {
            platform.threads().start(threadName("driver"), driving);
        } else {
            driverSignal.setPoller(poller);
            poller.runDriver(driving);
        }
        platform.threads()
                .start(threadName("apply"), () -> pool.runLoop(applySignal, this::applyIteration));
    }

    GroupWiring wiring() {
        return wiring;
    }

    private String threadName(String role) {
        return wiring.shards().threadName(role, shard);
    }

    long driverIteration() {
        driveAndSync();
        driverDueAt = lacksCommitTimer() && commitAt - nextTickAt < 0 ? commitAt : nextTickAt;
        long wait = driverDueAt - platform.clock().nanoTime();
        // An inline worker needs no wake-up to run its iteration.
        return wiring.isStandalone() ? wait : Math.min(wait, commitLinger.nanosUntilExpected());
    }

    /// Whether commands are lingering and no inline worker has a timer for their deadline.
    private boolean lacksCommitTimer() {
        return lingering
                && (Math.abs(commitAt - inlineTimerAt) > COMMIT_TOLERANCE_NANOS
                        || inlineTimerAt - platform.clock().nanoTime() <= 0);
    }

    /// Runs a driver iteration on a thread that proposed something, see
    /// [io.mainstay.kernel.group.RaftGroup#enableInlineCommit].
    private void driveInline() {
        try {
            long wait = driveAndSync();
            if (wait <= 0) {
                driverSignal.wake();
            } else if (!scheduleInlineCommit()
                    || nextTickAt - driverDueAt < -TICK_TOLERANCE_NANOS) {
                driverSignal.wakeThread();
            }
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "A driver iteration failed and all raft groups are out of service; restart the node",
                    e);
            pool.fenceAll("a driver iteration", e);
        }
    }

    /// Ensures that a timer covers the deadline of lingering commands. Returns false if the driver
    /// thread must be woken for that.
    private boolean scheduleInlineCommit() {
        if (!lingering) {
            driverSignal.cancelInlineTimer();
            inlineTimerAt = commitAt;
        } else if (lacksCommitTimer()) {
            if (!driverSignal.scheduleInlineTimer(commitAt - platform.clock().nanoTime())) {
                return commitAt - driverDueAt >= -COMMIT_TOLERANCE_NANOS;
            }
            inlineTimerAt = commitAt;
        }
        return true;
    }

    /// Runs a driver iteration, then syncs and applies inline if the data is small and syncs are
    /// fast. Waking two threads for a few messages costs more than the messages.
    ///
    /// If other nodes wait for the driver's responses, it still syncs inline, since most responses
    /// wait for the sync anyway. But it applies only commands that are known to be cheap, because
    /// others may take seconds.
    public long driveAndSync() {
        long wait = drive();
        boolean small = hasFewUnsyncedBytes();
        boolean inline = small && pool.areSyncsFast();
        if (syncRequested && !(inline && syncSignal.tryRunInline(this::syncAndSend))) {
            syncSignal.wakeIfPending();
        }
        boolean applied =
                wiring.isStandalone()
                        ? inline && applySignal.tryRunInline(this::applyInline)
                        : small && applySignal.tryRunInline(this::applyCheap);
        if (!applied) {
            applySignal.wakeIfPending();
        }
        return wait;
    }

    /// Syncs on the driver, and sends the held frames immediately instead of in another iteration.
    private void syncAndSend() {
        driverWaitsForSync = groupsWaitForSync;
        syncJournal();
        if (outbox.hasHeldFrames() && outbox.sendSynced()) {
            activateAll();
            driverSignal.wake();
        }
        if (outbox.hasHeldFrames()) {
            driverWaitsForSync = true;
        }
    }

    public long drive() {
        long syncedBefore = journal.synced();
        if (commitLinger.commitIfDue()) {
            // This iteration consumes the wake-up that the proposers just signaled.
            driverSignal.consumeSignal();
        }
        for (Runnable task = driverTasks.poll(); task != null; task = driverTasks.poll()) {
            task.run();
        }
        long wait = IDLE_NANOS;
        if (!conditionalTasks.isEmpty()) {
            runConditionalTasks();
            wait = CONDITION_POLL_NANOS;
        }
        wait = Math.min(wait, tickOrder.tick(platform.clock().nanoTime()));
        if (!wiring.isStandalone()) {
            wait = Math.min(wait, heartbeats.tick(platform.clock().nanoTime()));
        }
        pool.segments().tick();
        try {
            flushIfNeeded();
            tickOrder.ticked().forEach(runner -> runner.engine().onJournalFlushed());
        } catch (JournalFailedException e) {
            pool.fenceAll("the journal", e);
        }
        boolean unreachable = outbox.sendSynced();
        if (unreachable) {
            activateAll();
        }
        groupsWaitForSync = !conditionalTasks.isEmpty() || anyTicked(GroupEngine::isWaitingForSync);
        driverWaitsForSync = groupsWaitForSync || outbox.hasHeldFrames();
        long untilSync =
                syncPolicy.nanosUntilSync(driverWaitsForSync || anyTicked(GroupEngine::needsSync));
        syncRequested = untilSync <= 0;
        if (syncRequested) {
            syncSignal.markPending();
        } else {
            wait = Math.min(wait, untilSync);
        }
        // An unreachable node produces an error response for the engine. Also, a sync may have
        // finished before `driverWaitsForSync` was set.
        boolean runAgain = unreachable || driverWaitsForSync && journal.synced() > syncedBefore;
        return scheduleNext(runAgain ? 0 : Math.max(0, wait));
    }

    /// @param wait nanoseconds until the raft groups need their next iteration
    /// @return nanoseconds until that iteration or the next commit, whichever comes first
    private long scheduleNext(long wait) {
        long untilCommit = commitLinger.nanosUntilDue();
        long now = platform.clock().nanoTime();
        nextTickAt = now + wait;
        lingering = untilCommit != Long.MAX_VALUE;
        commitAt = lingering ? now + untilCommit : now;
        return Math.clamp(untilCommit, 0, wait);
    }

    /// Skips the flush if this shard has written nothing, so that its heartbeats do not wait for the
    /// journal's lock.
    private void flushIfNeeded() {
        if (journal.hasFailed()
                || journal.hasReleasedSegments()
                || !conditionalTasks.isEmpty()
                || anyTicked(engine -> journal.endOf(engine.group().id) > flushedUpTo)) {
            flushedUpTo = journal.end();
            journal.flush();
        }
    }

    private void activateAll() {
        hosted.forEach(runner -> runner.group().active = true);
    }

    /// Tests only the groups ticked in this iteration: a group that waits for a sync is never idle.
    private boolean anyTicked(Predicate<GroupEngine> condition) {
        for (GroupRunner runner : tickOrder.ticked()) {
            if (condition.test(runner.engine())) {
                return true;
            }
        }
        return false;
    }

    private boolean hasFewUnsyncedBytes() {
        return journal.end() - journal.synced() <= MAX_INLINE_BYTES;
    }

    /// Syncs the journal. The caller must run or wake this shard's apply thread.
    public void syncJournal() {
        pool.syncJournal(this);
    }

    /// Signals the threads that a sync has unblocked. Any thread.
    void onSynced(boolean wakeApplier) {
        if (hasUnappliedCommits()) {
            if (wakeApplier) {
                applySignal.wakeThread();
            } else {
                applySignal.markPending();
            }
        }
        if (driverWaitsForSync) {
            driverSignal.wake();
        }
    }

    /// Whether a group has committed entries to apply. What a leader has just synced is usually not
    /// committed yet; the driver signals when it is.
    private boolean hasUnappliedCommits() {
        for (GroupRunner runner : hosted) {
            if (runner.group().log.committedEnd() > runner.group().applied + 1) {
                return true;
            }
        }
        return false;
    }

    /// Applies entries, but leaves snapshots to the apply thread, which checks them
    /// once a second.
    private void applyInline() {
        boolean more = false;
        for (GroupRunner runner : hosted) {
            more |= applyRound(runner);
        }
        if (more) {
            applySignal.wake();
        }
    }

    private void applyCheap() {
        boolean more = false;
        for (GroupRunner runner : hosted) {
            more |= runner.applyCheap();
        }
        if (more) {
            applySignal.wake();
        }
    }

    public long applyIteration() {
        boolean more = false;
        boolean snapshotTaken = false;
        for (GroupRunner runner : hosted) {
            more |= applyRound(runner);
            // At most one snapshot per iteration; the next group follows in the next one.
            snapshotTaken =
                    snapshotTaken || !pool.filePin().isPinned() && runner.applier().snapshotIfDue();
        }
        return more || snapshotTaken ? 0 : IDLE_NANOS;
    }

    private boolean applyRound(GroupRunner runner) {
        boolean more = runner.applier().applyRound();
        if (runner.becomesReady()) {
            runner.applier().source().logCorruptPayloads();
            onGroupReady.run();
        }
        return more;
    }
}
