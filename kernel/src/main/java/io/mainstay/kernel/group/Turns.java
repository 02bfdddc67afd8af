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
/// The driver goes on while the sync runs: what arrives meanwhile is the next group commit. While little is under way it syncs and applies what it wrote
/// itself, see [#driveOn]. What a lone voter keeps in memory only
/// ([Durability#LEADER_MEMORY]) goes from the driver to the apply thread at once, and is synced with others or in its own time ([SyncPace]).
final class Turns {

    private static final Logger LOG = LoggerFactory.getLogger(Turns.class);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// What the driver syncs and applies itself is no more than this: about what it appends while another thread would wake up.
    private static final int FEW_BYTES = 64 << 10;

    /// Where most syncs take longer than this they are the sync thread's: the driver has better to do meanwhile.
    private static final long QUICK_SYNC_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final int MOST_SLOW = 16;

    /// A guest's turn leaves the driver thread alone if that turns no more than this too late: engines count milliseconds, so what is due at one time is due a little earlier or later with
    /// each turn.
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /// The same for commands that wait for others.
    private static final long EXACT_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final Platform platform;
    private final Journal journal;
    private final GroupWiring wiring;
    private final List<HostedGroup> hosted;
    private final Runnable served;
    final Wake driver = new Wake();
    final Wake sync = new Wake();
    final Wake apply = new Wake();
    final CommitPace commits;
    private final Wake spares = new Wake();
    private final Queue<Runnable> driverTasks = new ConcurrentLinkedQueue<>();

    /// The groups that did not rest in the driver's present turn.
    private final List<HostedGroup> turned = new ArrayList<>();

    private final Outbox outbox;
    private final SyncPace pace;
    private final Relocator relocator;
    private final KeptFiles files;

    /// A lone voter's driver has nothing to do after most syncs, and each wake-up costs as much as the work itself.
    private volatile boolean driverWaitsForSync;

    /// Whether more than the outbox does. Of whoever has the driver's turn.
    private boolean groupsWaitForSync;

    /// Grows with each sync that is not quick and falls with each that is, between 0 and [#MOST_SLOW]. Not what they take together: on a busy machine a thread waits for the processor now
    /// and then, and a second one to wake up would wait for it, too.
    private volatile int slowSyncs;

    /// When the driver thread turns by itself, if nobody wakes it.
    private volatile long driverDueAt;

    /// When the raft groups want their next turn. Of whoever has the turn.
    private long nextTurnAt;

    /// Whether commands waited for others after the last turn, and until when. Likewise.
    private boolean gathers;

    private long commitAt;

    /// When a guest comes again for such commands: its own timer wakes nobody as long as they are enough before. In the past if none does. Likewise.
    private long guestDueAt;

    /// @param hosted groups with a member here; more may come
    /// @param served runs when one of them is served for the first time
    Turns(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            GroupWiring wiring,
            List<HostedGroup> hosted,
            Runnable served) {
        this.platform = platform;
        this.journal = journal;
        this.wiring = wiring;
        this.hosted = hosted;
        this.served = served;
        this.outbox = new Outbox(wiring.link(), journal);
        // Not where other nodes wait for the driver.
        driver.welcomeGuests(wiring::alone, this::driveAsGuest);
        this.commits = new CommitPace(platform.clock(), driver::wake);
        this.pace = new SyncPace(journal, platform.clock());
        this.relocator = new Relocator(config, platform, journal, driver);
        this.files = new KeptFiles(journal, driver, apply);
    }

    Outbox outbox() {
        return outbox;
    }

    Relocator relocator() {
        return relocator;
    }

    KeptFiles files() {
        return files;
    }

    /// Runs a task with the next turn of the driver, in which all groups have theirs.
    void onDriver(Runnable task) {
        forOneGroup(
                () -> {
                    task.run();
                    stirAll();
                });
    }

    /// As [#onDriver], for a task that [stirs][LocalGroup#stirred] the group that it concerns.
    void forOneGroup(Runnable task) {
        driverTasks.add(task);
        driver.wake();
    }

    void start() {
        Runnable driving = () -> run(driver, this::driveAgain);
        Carrier carrier = wiring.link().carrier();
        if (carrier == null) {
            platform.threads().start("mainstay-driver", driving);
        } else {
            driver.waitAt(carrier);
            carrier.lend(driving);
        }
        platform.threads().start("mainstay-sync", () -> run(sync, this::syncOn));
        platform.threads().start("mainstay-apply", () -> run(apply, this::applyAll));
        journal.prepareBeside(spares::wake);
        platform.threads().start("mainstay-spares", () -> run(spares, this::prepareJournal));
    }

    private long prepareJournal() {
        journal.prepare();
        return IDLE_NANOS;
    }

    private void run(Wake wake, LongSupplier loop) {
        wake.begin();
        try {
            while (!wake.stopping()) {
                long wait = wake.inTurn(loop);
                wake.await(Math.min(wait, IDLE_NANOS));
            }
            wake.inTurn(loop);
        } catch (RuntimeException | Error e) {
            // Each turn catches what it knows; whatever came here must not leave anybody waiting.
            String name = Thread.currentThread().getName();
            LOG.error("thread {} ended: no group works any more; restart the node", name, e);
            hosted.forEach(member -> member.group().fenceForGood("thread " + name, e));
            commits.close();
        } finally {
            wake.end();
        }
    }

    long driveAgain() {
        driveOn();
        driverDueAt = nobodyCommits() && commitAt - nextTurnAt < 0 ? commitAt : nextTurnAt;
        long wait = driverDueAt - platform.clock().nanoTime();
        // A guest needs no wake-up for its turn.
        return wiring.alone() ? wait : Math.min(wait, commits.untilExpected());
    }

    /// Commands wait, and no guest comes when their time is over.
    private boolean nobodyCommits() {
        return gathers
                && (Math.abs(commitAt - guestDueAt) > EXACT_NANOS
                        || guestDueAt - platform.clock().nanoTime() <= 0);
    }

    /// A turn of the driver on a thread that proposed something, see [RaftGroup#proposeInTurns].
    private void driveAsGuest() {
        try {
            long wait = driveOn();
            if (wait <= 0) {
                driver.wake();
            } else if (!keepsTimeOfCommit() || nextTurnAt - driverDueAt < -LATE_NANOS) {
                driver.wakeThread();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("no group works any more; restart the node", e);
            hosted.forEach(member -> member.group().fenceForGood("a turn of the driver", e));
        }
    }

    /// Sees to it that somebody comes when commands have waited long enough; false if the driver thread has to be told.
    private boolean keepsTimeOfCommit() {
        if (!gathers) {
            driver.guestStaysAway();
            guestDueAt = commitAt;
        } else if (nobodyCommits()) {
            if (!driver.guestComesAgain(commitAt - platform.clock().nanoTime())) {
                return commitAt - driverDueAt >= -EXACT_NANOS;
            }
            guestDueAt = commitAt;
        }
        return true;
    }

    /// The driver's turn: what it wrote it syncs and applies as well, as long as that is little and quickly done. To wake two threads for a few
    /// messages costs more than they do.
    ///
    /// Where other nodes wait for its answers it syncs, for which most of them wait anyway, and applies only what is known to be quick: other commands may take seconds.
    long driveOn() {
        long wait = drive();
        boolean little = isLittle();
        boolean few = little && slowSyncs <= MOST_SLOW / 2;
        if (!few || !sync.here(this::syncAndRelease)) {
            sync.pass();
        }
        boolean applied =
                wiring.alone()
                        ? few && apply.here(this::applyFew)
                        : little && apply.here(this::applyQuick);
        if (!applied) {
            apply.pass();
        }
        return wait;
    }

    /// A sync of the driver's own. What it held for other nodes leaves at once, and takes no further turn.
    private void syncAndRelease() {
        driverWaitsForSync = groupsWaitForSync;
        syncJournal();
        if (outbox.isHolding() && outbox.release()) {
            stirAll();
            driver.wake();
        }
        if (outbox.isHolding()) {
            driverWaitsForSync = true;
        }
    }

    long drive() {
        long syncedBefore = journal.synced();
        if (commits.commit()) {
            // Those who proposed have asked for a turn: this is it.
            driver.taken();
        }
        for (Runnable task = driverTasks.poll(); task != null; task = driverTasks.poll()) {
            task.run();
        }
        long wait = IDLE_NANOS;
        long now = platform.clock().nanoTime();
        turned.clear();
        for (HostedGroup member : hosted) {
            if (!member.rests(now)) {
                member.turn(now);
                turned.add(member);
            }
            wait = Math.min(wait, member.dueAt() - now);
        }
        relocator.drive();
        try {
            journal.flush();
            turned.forEach(member -> member.engine().flushed());
        } catch (JournalFailedException e) {
            hosted.forEach(member -> member.group().fenceForGood("the journal", e));
        }
        boolean unreachable = outbox.release();
        if (unreachable) {
            stirAll();
        }
        groupsWaitForSync = relocator.waitsForSync() || any(GroupEngine::waitsForSync);
        driverWaitsForSync = groupsWaitForSync || outbox.isHolding();
        long untilSync = pace.turn(driverWaitsForSync || any(GroupEngine::wantsSync));
        if (untilSync <= 0) {
            sync.mark();
        } else {
            wait = Math.min(wait, untilSync);
        }
        // A node that was not reachable is an answer for the engine. A sync may have looked before
        // it was said that somebody waits for it.
        boolean again = unreachable || driverWaitsForSync && journal.synced() > syncedBefore;
        return plan(again ? 0 : Math.max(0, wait));
    }

    /// @param wait nanoseconds until the raft groups want their next turn
    /// @return until that or the next commit
    private long plan(long wait) {
        long untilCommit = commits.untilDue();
        long now = platform.clock().nanoTime();
        nextTurnAt = now + wait;
        gathers = untilCommit != Long.MAX_VALUE;
        commitAt = gathers ? now + untilCommit : now;
        return Math.clamp(untilCommit, 0, wait);
    }

    private void stirAll() {
        hosted.forEach(member -> member.group().stirred = true);
    }

    /// Of the groups that had this turn: none rests that waits for a sync.
    private boolean any(Predicate<GroupEngine> holds) {
        for (HostedGroup member : turned) {
            if (holds.test(member.engine())) {
                return true;
            }
        }
        return false;
    }

    /// The sync thread applies a little itself, too.
    private long syncOn() {
        boolean little = isLittle() && wiring.alone();
        long wait = syncJournal();
        if (!little || !apply.here(this::applyFew)) {
            apply.pass();
        }
        return wait;
    }

    private boolean isLittle() {
        return journal.end() - journal.synced() <= FEW_BYTES;
    }

    long syncJournal() {
        try {
            long before = journal.synced();
            long start = platform.clock().nanoTime();
            if (!journal.failed() && journal.sync() > before) {
                boolean quick = platform.clock().nanoTime() - start <= QUICK_SYNC_NANOS;
                slowSyncs = Math.clamp(slowSyncs + (quick ? -1 : 1), 0, MOST_SLOW);
                if (hasCommitted()) {
                    apply.mark();
                }
                if (driverWaitsForSync) {
                    driver.wake();
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("the journal could not be synced; no group takes a write any more", e);
            hosted.forEach(member -> member.group().fenceForGood("a sync of the journal", e));
        }
        return IDLE_NANOS;
    }

    /// What a leader has synced is not committed yet as a rule: the driver tells when it is.
    private boolean hasCommitted() {
        for (HostedGroup member : hosted) {
            if (member.group().log.committedEnd() > member.group().applied + 1) {
                return true;
            }
        }
        return false;
    }

    /// Leaves snapshots and old segments to the apply thread, which looks after them once a second.
    private void applyFew() {
        boolean more = false;
        for (HostedGroup member : hosted) {
            more |= applyRound(member);
        }
        if (more) {
            apply.wake();
        }
    }

    private void applyQuick() {
        boolean more = false;
        for (HostedGroup member : hosted) {
            more |= member.applyQuick();
        }
        if (more) {
            apply.wake();
        }
    }

    long applyAll() {
        boolean more = false;
        boolean snapshotTaken = false;
        for (HostedGroup member : hosted) {
            more |= applyRound(member);
            // Never two at once: the next group's turn comes with the next round.
            snapshotTaken = snapshotTaken || !files.kept() && member.applier().snapshotIfDue();
        }
        more |= !files.kept() && relocator.begin(hosted);
        return more || snapshotTaken ? 0 : IDLE_NANOS;
    }

    private boolean applyRound(HostedGroup member) {
        boolean more = member.applier().round();
        if (member.beginsToServe()) {
            member.applier().tellDamaged();
            served.run();
        }
        return more;
    }

    /// Ends the threads in order.
    void stop() {
        for (Wake wake : List.of(driver, sync, apply, spares)) {
            if (!wake.stop()) {
                LOG.warn("a thread of the raft groups did not end within 10 s");
            }
        }
    }
}
