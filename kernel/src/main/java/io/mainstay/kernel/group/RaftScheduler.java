package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The threads of a node's raft groups and what each does in its turns.
///
/// ```
/// propose → driver: append to the engine, poll, flush → sync thread: fdatasync → apply thread: apply, publish, answer
/// ```
/// The driver goes on while the sync runs: what arrives meanwhile is the next group commit. While
/// little is under way it syncs and applies what it wrote itself, see [#driveAndSync]. What a lone
/// voter keeps in memory only
/// ([Durability#LEADER_MEMORY]) goes from the driver to the apply thread at once, and is synced
/// with others or in its own time ([JournalSyncPolicy]).
final class RaftScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(RaftScheduler.class);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// What the driver syncs and applies itself is no more than this: about what it appends while another thread would wake up.
    private static final int MAX_INLINE_BYTES = 64 << 10;

    /// Where most syncs take longer than this they are the sync thread's: the driver has better to do meanwhile.
    private static final long FAST_SYNC_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final int MAX_SLOW_SYNCS = 16;

    /// A guest's turn leaves the driver thread alone if that turns no more than this too late: engines count milliseconds, so what is due at one time is due a little earlier or later with
    /// each turn.
    private static final long TICK_TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /// The same for commands that wait for others.
    private static final long COMMIT_TOLERANCE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final Platform platform;
    private final Journal journal;
    private final GroupWiring wiring;
    private final List<GroupRunner> hosted;
    private final Runnable onGroupReady;
    final WorkSignal driverSignal = new WorkSignal();
    final WorkSignal syncSignal = new WorkSignal();
    final WorkSignal applySignal = new WorkSignal();
    final CommitLinger commitLinger;
    private final WorkSignal preallocateSignal = new WorkSignal();
    private final Queue<Runnable> driverTasks = new ConcurrentLinkedQueue<>();

    /// The groups that did not rest in the driver's present turn.
    private final List<GroupRunner> ticked = new ArrayList<>();

    private final RaftOutbox outbox;
    private final JournalSyncPolicy syncPolicy;
    private final PayloadRelocator relocator;
    private final BackupFilePin filePin;

    /// A lone voter's driver has nothing to do after most syncs, and each wake-up costs as much as the work itself.
    private volatile boolean driverWaitsForSync;

    /// Whether more than the outbox does. Of whoever has the driver's turn.
    private boolean groupsWaitForSync;

    /// Grows with each sync that is not quick and falls with each that is, between 0 and
    /// [#MAX_SLOW_SYNCS]. Not what they take together: on a busy machine a thread waits for the
    /// processor now and then, and a second one to wake up would wait for it, too.
    private volatile int slowSyncs;

    /// When the driver thread turns by itself, if nobody wakes it.
    private volatile long driverDueAt;

    /// When the raft groups want their next turn. Of whoever has the turn.
    private long nextTickAt;

    /// Whether commands waited for others after the last turn, and until when. Likewise.
    private boolean lingering;

    private long commitAt;

    /// When a guest comes again for such commands: its own timer wakes nobody as long as they are enough before. In the past if none does. Likewise.
    private long inlineTimerAt;

    /// @param hosted groups with a member here; more may come
    /// @param onGroupReady runs when one of them is served for the first time
    RaftScheduler(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            GroupWiring wiring,
            List<GroupRunner> hosted,
            Runnable onGroupReady) {
        this.platform = platform;
        this.journal = journal;
        this.wiring = wiring;
        this.hosted = hosted;
        this.onGroupReady = onGroupReady;
        this.outbox = new RaftOutbox(wiring.link(), journal);
        // Not where other nodes wait for the driver.
        driverSignal.allowInlineWork(wiring::isStandalone, this::driveInline);
        this.commitLinger = new CommitLinger(platform.clock(), driverSignal::wake);
        this.syncPolicy = new JournalSyncPolicy(journal, platform.clock());
        this.relocator = new PayloadRelocator(config, platform, journal, driverSignal);
        this.filePin = new BackupFilePin(journal, driverSignal, applySignal);
    }

    RaftOutbox outbox() {
        return outbox;
    }

    PayloadRelocator relocator() {
        return relocator;
    }

    BackupFilePin filePin() {
        return filePin;
    }

    /// Runs a task with the next turn of the driver, in which all groups have theirs.
    void runOnDriver(Runnable task) {
        runForOneGroup(
                () -> {
                    task.run();
                    activateAll();
                });
    }

    /// As [#runOnDriver], for a task that [stirs][LocalGroup#active] the group that it concerns.
    void runForOneGroup(Runnable task) {
        driverTasks.add(task);
        driverSignal.wake();
    }

    void start() {
        Runnable driving = () -> runLoop(driverSignal, this::driverIteration);
        IoPoller poller = wiring.link().ioPoller();
        if (poller == null) {
            platform.threads().start("mainstay-driver", driving);
        } else {
            driverSignal.setPoller(poller);
            poller.runDriver(driving);
        }
        platform.threads().start("mainstay-sync", () -> runLoop(syncSignal, this::syncIteration));
        platform.threads().start("mainstay-apply", () -> runLoop(applySignal, this::applyIteration));
        journal.enableAsyncPreallocation(preallocateSignal::wake);
        platform.threads().start("mainstay-spares", () -> runLoop(preallocateSignal, this::prepareJournal));
    }

    private long prepareJournal() {
        journal.preallocate();
        return IDLE_NANOS;
    }

    private void runLoop(WorkSignal signal, LongSupplier loop) {
        signal.onThreadStarted();
        try {
            while (!signal.isStopping()) {
                long wait = signal.runIteration(loop);
                signal.await(Math.min(wait, IDLE_NANOS));
            }
            signal.runIteration(loop);
        } catch (RuntimeException | Error e) {
            // Each turn catches what it knows; whatever came here must not leave anybody waiting.
            String name = Thread.currentThread().getName();
            LOG.error("Thread {} died and all raft groups are out of service; restart the node", name, e);
            hosted.forEach(runner -> runner.group().fencePermanently("thread " + name, e));
            commitLinger.close();
        } finally {
            signal.onThreadStopped();
        }
    }

    long driverIteration() {
        driveAndSync();
        driverDueAt = lacksCommitTimer() && commitAt - nextTickAt < 0 ? commitAt : nextTickAt;
        long wait = driverDueAt - platform.clock().nanoTime();
        // A guest needs no wake-up for its turn.
        return wiring.isStandalone() ? wait : Math.min(wait, commitLinger.nanosUntilExpected());
    }

    /// Commands wait, and no guest comes when their time is over.
    private boolean lacksCommitTimer() {
        return lingering
                && (Math.abs(commitAt - inlineTimerAt) > COMMIT_TOLERANCE_NANOS
                        || inlineTimerAt - platform.clock().nanoTime() <= 0);
    }

    /// A turn of the driver on a thread that proposed something, see
    /// [RaftGroup#enableInlineCommit].
    private void driveInline() {
        try {
            long wait = driveAndSync();
            if (wait <= 0) {
                driverSignal.wake();
            } else if (!scheduleInlineCommit() || nextTickAt - driverDueAt < -TICK_TOLERANCE_NANOS) {
                driverSignal.wakeThread();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("A driver iteration failed and all raft groups are out of service; restart the node", e);
            hosted.forEach(runner -> runner.group().fencePermanently("a driver iteration", e));
        }
    }

    /// Sees to it that somebody comes when commands have waited long enough; false if the driver thread has to be told.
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

    /// The driver's turn: what it wrote it syncs and applies as well, as long as that is little and quickly done. To wake two threads for a few
    /// messages costs more than they do.
    ///
    /// Where other nodes wait for its answers it syncs, for which most of them wait anyway, and applies only what is known to be quick: other commands may take seconds.
    long driveAndSync() {
        long wait = drive();
        boolean small = hasFewUnsyncedBytes();
        boolean inline = small && slowSyncs <= MAX_SLOW_SYNCS / 2;
        if (!inline || !syncSignal.tryRunInline(this::syncAndSend)) {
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

    /// A sync of the driver's own. What it held for other nodes leaves at once, and takes no further turn.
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

    long drive() {
        long syncedBefore = journal.synced();
        if (commitLinger.commitIfDue()) {
            // Those who proposed have asked for a turn: this is it.
            driverSignal.consumeSignal();
        }
        for (Runnable task = driverTasks.poll(); task != null; task = driverTasks.poll()) {
            task.run();
        }
        long wait = IDLE_NANOS;
        long now = platform.clock().nanoTime();
        ticked.clear();
        for (GroupRunner runner : hosted) {
            if (!runner.isIdle(now)) {
                runner.tick(now);
                ticked.add(runner);
            }
            wait = Math.min(wait, runner.dueAt() - now);
        }
        relocator.tick();
        try {
            journal.flush();
            ticked.forEach(runner -> runner.engine().onJournalFlushed());
        } catch (JournalFailedException e) {
            hosted.forEach(runner -> runner.group().fencePermanently("the journal", e));
        }
        boolean unreachable = outbox.sendSynced();
        if (unreachable) {
            activateAll();
        }
        groupsWaitForSync = relocator.isWaitingForSync() || anyTicked(GroupEngine::isWaitingForSync);
        driverWaitsForSync = groupsWaitForSync || outbox.hasHeldFrames();
        long untilSync = syncPolicy.nanosUntilSync(driverWaitsForSync || anyTicked(GroupEngine::needsSync));
        if (untilSync <= 0) {
            syncSignal.markPending();
        } else {
            wait = Math.min(wait, untilSync);
        }
        // A node that was not reachable is an answer for the engine. A sync may have looked before
        // it was said that somebody waits for it.
        boolean runAgain = unreachable || driverWaitsForSync && journal.synced() > syncedBefore;
        return scheduleNext(runAgain ? 0 : Math.max(0, wait));
    }

    /// @param wait nanoseconds until the raft groups want their next turn
    /// @return until that or the next commit
    private long scheduleNext(long wait) {
        long untilCommit = commitLinger.nanosUntilDue();
        long now = platform.clock().nanoTime();
        nextTickAt = now + wait;
        lingering = untilCommit != Long.MAX_VALUE;
        commitAt = lingering ? now + untilCommit : now;
        return Math.clamp(untilCommit, 0, wait);
    }

    private void activateAll() {
        hosted.forEach(runner -> runner.group().active = true);
    }

    /// Of the groups that had this turn: none rests that waits for a sync.
    private boolean anyTicked(Predicate<GroupEngine> condition) {
        for (GroupRunner runner : ticked) {
            if (condition.test(runner.engine())) {
                return true;
            }
        }
        return false;
    }

    /// The sync thread applies a little itself, too.
    private long syncIteration() {
        boolean small = hasFewUnsyncedBytes() && wiring.isStandalone();
        long wait = syncJournal();
        if (!small || !applySignal.tryRunInline(this::applyInline)) {
            applySignal.wakeIfPending();
        }
        return wait;
    }

    private boolean hasFewUnsyncedBytes() {
        return journal.end() - journal.synced() <= MAX_INLINE_BYTES;
    }

    long syncJournal() {
        try {
            long before = journal.synced();
            long start = platform.clock().nanoTime();
            if (!journal.hasFailed() && journal.sync() > before) {
                boolean fast = platform.clock().nanoTime() - start <= FAST_SYNC_NANOS;
                slowSyncs = Math.clamp(slowSyncs + (fast ? -1 : 1), 0, MAX_SLOW_SYNCS);
                if (hasUnappliedCommits()) {
                    applySignal.markPending();
                }
                if (driverWaitsForSync) {
                    driverSignal.wake();
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("Journal sync failed; all raft groups reject writes until the node is restarted", e);
            hosted.forEach(runner -> runner.group().fencePermanently("a journal sync", e));
        }
        return IDLE_NANOS;
    }

    /// What a leader has synced is not committed yet as a rule: the driver tells when it is.
    private boolean hasUnappliedCommits() {
        for (GroupRunner runner : hosted) {
            if (runner.group().log.committedEnd() > runner.group().applied + 1) {
                return true;
            }
        }
        return false;
    }

    /// Leaves snapshots and old segments to the apply thread, which looks after them once a second.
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

    long applyIteration() {
        boolean more = false;
        boolean snapshotTaken = false;
        for (GroupRunner runner : hosted) {
            more |= applyRound(runner);
            // Never two at once: the next group's turn comes with the next round.
            snapshotTaken = snapshotTaken || !filePin.isPinned() && runner.applier().snapshotIfDue();
        }
        more |= !filePin.isPinned() && relocator.startIfDue(hosted);
        return more || snapshotTaken ? 0 : IDLE_NANOS;
    }

    private boolean applyRound(GroupRunner runner) {
        boolean more = runner.applier().applyRound();
        if (runner.becomesReady()) {
            runner.applier().logCorruptPayloads();
            onGroupReady.run();
        }
        return more;
    }

    /// Ends the threads in order.
    void stop() {
        for (WorkSignal signal : List.of(driverSignal, syncSignal, applySignal, preallocateSignal)) {
            if (!signal.stop()) {
                LOG.warn("A raft thread did not stop within 10 s");
            }
        }
    }
}
