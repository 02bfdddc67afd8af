package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.snapshot.SnapshotListener;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.kernel.journal.RecordType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Rebuilds a fenced raft group in the running process, while the other groups keep serving. A
/// group is *fenced* when it has failed on this node and accepts no commands.
///
/// ```
/// WAITING  until the backoff has passed, the applier has stopped and the group's records are synced
/// READING  a separate thread replays the group's journal records and restores the last snapshot
/// SERVING  a new engine starts as after a node restart; committed entries are reapplied
/// ```
/// The rebuild is ABORTED if the journal has failed or the same entry fails repeatedly. Confined to
/// the driver thread, except for [#read].
public final class GroupRebuilder {

    private static final Logger LOG = LoggerFactory.getLogger(GroupRebuilder.class);

    private static final long INITIAL_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// The backoff is reset after the group has served this long.
    private static final long BACKOFF_RESET_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Number of failures at the same entry, with a rebuild after each, after which retrying is
    /// pointless.
    private static final int MAX_FAILURES_PER_ENTRY = 3;

    private enum State {
        SERVING,
        WAITING,
        READING,
        ABORTED
    }

    private final LocalGroup group;
    private final GroupFactory factory;
    private final StateMachineSet machines;
    private final SnapshotListener snapshotListener;
    private final Semaphore rebuildPermit;
    private final Installer installer;
    private final Consumer<Runnable> onDriver;
    private final CountDownLatch readingEnded = new CountDownLatch(1);

    private State state = State.SERVING;
    private GroupApplier applier;
    private long servingSince;
    private int attempts;
    private volatile boolean failingRepeatedly;
    private long nextAttemptAt;

    /// The group has written nothing after this journal position.
    private long writtenUpTo;

    private long failedOffset = -1;
    private int failuresAtOffset;

    /// Whether a thread is reading, and whether new reads are forbidden. Guarded by `this`.
    private boolean reading;

    private boolean closed;

    /// @param applier the group's initial applier
    /// @param rebuildPermit shared by all groups of the node, to limit the disk load to one replay
    ///     at a time
    GroupRebuilder(
            LocalGroup group,
            GroupFactory factory,
            StateMachineSet machines,
            GroupApplier applier,
            SnapshotListener snapshotListener,
            Semaphore rebuildPermit,
            Installer installer,
            Consumer<Runnable> onDriver) {
        this.group = group;
        this.factory = factory;
        this.machines = machines;
        this.applier = applier;
        this.snapshotListener = snapshotListener;
        this.rebuildPermit = rebuildPermit;
        this.installer = installer;
        this.onDriver = onDriver;
        this.servingSince = group.clock.nanoTime();
    }

    /// Advances the rebuild after the engine's iteration; returns the nanoseconds until the next
    /// step is due.
    long tick() {
        Fence fence = group.fence();
        if (fence == null) {
            return Long.MAX_VALUE;
        }
        if (applier.isStopped()) {
            // No other thread handles these tasks until the group is rebuilt.
            group.failApplyTasks("raft group " + group.name + " is fenced");
        }
        if (state == State.SERVING) {
            onFenced(fence);
        }
        if (state == State.WAITING && (fence.permanent() || group.journal.hasFailed())) {
            abort();
        }
        return state == State.WAITING ? startIfReady() : Long.MAX_VALUE;
    }

    /// Whether the group has failed again after two rebuilds in a row. Any thread.
    boolean isFailingRepeatedly() {
        return failingRepeatedly;
    }

    /// Whether another thread is reading the group's records, or has just read them.
    boolean isReading() {
        return state == State.READING;
    }

    private void onFenced(Fence fence) {
        long now = group.clock.nanoTime();
        if (now - servingSince > BACKOFF_RESET_NANOS) {
            attempts = 0;
        }
        if (fence.failedOffset() > failedOffset) {
            failedOffset = fence.failedOffset();
            failuresAtOffset = 1;
        } else if (fence.failedOffset() >= 0) {
            failuresAtOffset++;
        }
        if (fence.failedOffset() >= 0 && failuresAtOffset >= MAX_FAILURES_PER_ENTRY) {
            abort(
                    "applying the entry at offset "
                            + failedOffset
                            + " failed "
                            + failuresAtOffset
                            + " times. No data is lost. Keep a copy of the data directory, report the failure above, and start a"
                            + " release that can apply the entry: this one will fail on it again");
            return;
        }
        scheduleAttempt();
    }

    private void scheduleAttempt() {
        long wait = Math.min(MAX_BACKOFF_NANOS, INITIAL_BACKOFF_NANOS << Math.min(attempts, 6));
        attempts++;
        failingRepeatedly = attempts > 2;
        nextAttemptAt = group.clock.nanoTime() + wait;
        writtenUpTo = group.journal.end();
        state = State.WAITING;
        if (!group.journal.hasFailed() && !group.isPermanentlyFenced()) {
            LOG.warn(
                    "Raft group {} will be rebuilt in {} ms (attempt {})",
                    group.name,
                    TimeUnit.NANOSECONDS.toMillis(wait),
                    attempts);
        }
    }

    private void abort() {
        state = State.ABORTED;
        group.fenceState.abortRebuild();
    }

    private void abort(String reason) {
        abort();
        LOG.error("Raft group {} stays fenced: {}", group.name, reason);
    }

    private long startIfReady() {
        long wait = nextAttemptAt - group.clock.nanoTime();
        if (wait > 0) {
            return wait;
        }
        if (!applier.isStopped()
                || group.journal.synced() < writtenUpTo
                || !rebuildPermit.tryAcquire()) {
            return POLL_NANOS;
        }
        state = State.READING;
        long from = group.journal.firstNeededPosition(group.id);
        long to = writtenUpTo;
        factory.platform().threads().start("mainstay-rebuild", () -> read(from, to));
        return Long.MAX_VALUE;
    }

    /// Runs on a separate thread. Touches only files that the group retains and state machines that
    /// the apply thread no longer uses.
    private void read(long from, long to) {
        synchronized (this) {
            if (closed) {
                return;
            }
            reading = true;
        }
        try {
            GroupStorage storage = factory.newStorage(group.id);
            group.journal.replay(group.id, from, to, stoppable(storage));
            GroupApplier newApplier =
                    factory.newApplier(group, storage, machines, snapshotListener);
            newApplier.restore();
            if (hasLostQuorum()) {
                // Payloads that were fetched for a later snapshot have addresses that get reused.
                storage.payloads().segments().truncate(storage.payloads().snapshotBytes());
            }
            onDriver.accept(() -> install(storage, newApplier));
        } catch (IOException | RuntimeException | Error e) {
            onDriver.accept(() -> onReadFailed(e));
        } finally {
            endReading();
        }
    }

    private boolean hasLostQuorum() {
        return group.fence() instanceof Fence fence && fence.cause() instanceof QuorumLostException;
    }

    private Journal.ReplayHandler stoppable(GroupStorage storage) {
        Journal.ReplayHandler replay = storage.replay();
        return new Journal.ReplayHandler() {
            @Override
            public void onRecord(
                    RecordType type,
                    int id,
                    long baseOffset,
                    long lastOffset,
                    int epoch,
                    long recordEnd,
                    ByteBuffer payload) {
                Check.that(!group.stopping, "the node is stopping");
                replay.onRecord(type, id, baseOffset, lastOffset, epoch, recordEnd, payload);
            }

            @Override
            public boolean onCorruptRecord(
                    RecordType type,
                    int id,
                    long baseOffset,
                    long lastOffset,
                    int epoch,
                    long recordEnd,
                    ByteBuffer payload) {
                return replay.onCorruptRecord(
                        type, id, baseOffset, lastOffset, epoch, recordEnd, payload);
            }
        };
    }

    private synchronized void endReading() {
        reading = false;
        if (closed) {
            readingEnded.countDown();
        }
    }

    private void install(GroupStorage storage, GroupApplier newApplier) {
        rebuildPermit.release();
        try {
            storage.log().truncateToLatestSnapshot();
            if (hasLostQuorum()) {
                // No term of the lost entries may be used again.
                storage.raiseTerm(RestoredTerm.at(group.clock.wallMs()));
                storage.appendVoters(
                        InitialVoters.soleVoter(factory.identity(), group.id),
                        group.clock.wallMs());
            }
            storage.log().onReplayFinished();
            group.resetStorage(storage.log(), storage.payloads());
            GroupEngine engine = factory.newEngine(group, storage);
            if (group.journal.hasFailed() || !group.fenceState.unfence()) {
                abort();
                return;
            }
            installer.install(engine, newApplier);
            applier = newApplier;
            servingSince = group.clock.nanoTime();
            state = State.SERVING;
            LOG.warn(
                    "Raft group {} was rebuilt from its snapshot at offset {} and its log up to offset {}",
                    group.name,
                    group.snapshotOffset,
                    storage.log().endOffset().offset());
        } catch (RuntimeException | Error e) {
            onAttemptFailed(e);
        }
    }

    private void onReadFailed(Throwable e) {
        rebuildPermit.release();
        onAttemptFailed(e);
    }

    private void onAttemptFailed(Throwable e) {
        if (group.stopping) {
            return;
        }
        LOG.error("Raft group {} could not be rebuilt", group.name, e);
        group.fenceState.onRebuildFailed(e);
        if (e instanceof CorruptJournalException) {
            abort(
                    e.getMessage()
                            + ". Stop the node, run 'mainstay journal verify' and restore its data directory from a backup");
        } else {
            scheduleAttempt();
        }
    }

    /// Waits for the reading thread and prevents new reads. Called on any thread when the node
    /// stops.
    public void close() {
        synchronized (this) {
            closed = true;
            if (!reading) {
                return;
            }
        }
        try {
            if (!readingEnded.await(10, TimeUnit.SECONDS)) {
                LOG.warn("The rebuild of raft group {} did not stop within 10 s", group.name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Replaces a group's engine and applier with the rebuilt ones.
    public interface Installer {
        void install(GroupEngine engine, GroupApplier applier);
    }
}
