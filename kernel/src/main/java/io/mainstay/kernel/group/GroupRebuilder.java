package io.mainstay.kernel.group;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupApplier.SnapshotListener;
import io.mainstay.kernel.group.LocalGroup.Fence;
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

/// Brings a group back that was fenced for a reason of its own, while the others go on.
///
/// ```
/// WAITING  the back-off passes, the apply thread lets go, all that the group wrote is synced
/// READING  on a thread of its own: the group's records of the journal, then its machines from the last snapshot
/// SERVING  a new engine, which starts as after a restart of the node; what is committed is applied again
/// ```
/// A failed journal, and an entry that fails again and again, are not rebuilt: GIVEN_UP. Driver thread only, but for [#read].
final class GroupRebuilder {

    private static final Logger LOG = LoggerFactory.getLogger(GroupRebuilder.class);

    private static final long INITIAL_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// A group that served so long begins with the shortest wait again.
    private static final long BACKOFF_RESET_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Failures at one entry, with a rebuild between them, that prove that another try is no use.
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

    /// The group has written nothing behind this position of the journal.
    private long writtenUpTo;

    private long failedOffset = -1;
    private int failuresAtOffset;

    /// Guarded by this: whether a thread reads, and whether one may begin.
    private boolean reading;

    private boolean closed;

    /// @param applier the group's first apply half
    /// @param rebuildPermit shared by all groups of the node: reading the journal is work for a
    ///     disk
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

    /// Does what is due, after the group's engine had its turn; returns the nanoseconds until there is more.
    long tick() {
        Fence fence = group.fence();
        if (fence == null) {
            return Long.MAX_VALUE;
        }
        if (applier.isStopped()) {
            // Nobody else looks at them until the group is back.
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
        if (!group.journal.hasFailed()) {
            LOG.warn(
                    "Raft group {} will be rebuilt in {} ms (attempt {})",
                    group.name,
                    TimeUnit.NANOSECONDS.toMillis(wait),
                    attempts);
        }
    }

    private void abort() {
        state = State.ABORTED;
        group.abortRebuild();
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
        if (!applier.isStopped() || group.journal.synced() < writtenUpTo || !rebuildPermit.tryAcquire()) {
            return POLL_NANOS;
        }
        state = State.READING;
        long from = group.journal.firstNeededPosition(group.id);
        long to = writtenUpTo;
        factory.platform().threads().start("mainstay-rebuild", () -> read(from, to));
        return Long.MAX_VALUE;
    }

    /// Off the driver: reads nothing but files that the group holds, and machines that the apply thread has let go.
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
            GroupApplier newApplier = factory.newApplier(group, storage, machines, snapshotListener);
            newApplier.restore();
            onDriver.accept(() -> install(storage, newApplier));
        } catch (IOException | RuntimeException | Error e) {
            onDriver.accept(() -> onReadFailed(e));
        } finally {
            endReading();
        }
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
                return replay.onCorruptRecord(type, id, baseOffset, lastOffset, epoch, recordEnd, payload);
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
            storage.log().onReplayFinished();
            group.resetStorage(storage.log(), storage.payloads());
            GroupEngine engine = factory.newEngine(group, storage);
            if (group.journal.hasFailed() || !group.unfence()) {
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
        group.onRebuildFailed(e);
        if (e instanceof CorruptJournalException) {
            abort(
                    e.getMessage()
                            + ". Stop the node, run 'mainstay journal verify' and restore its data directory from a backup");
        } else {
            scheduleAttempt();
        }
    }

    /// Waits until no thread reads any more, and lets none begin. The node is stopping; any thread.
    void close() {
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

    /// Puts a group's new halves in the place of the old ones.
    interface Installer {
        void install(GroupEngine engine, GroupApplier applier);
    }
}
