package io.mainstay.kernel.group;

import io.mainstay.kernel.group.GroupApplier.SnapshotListener;
import io.mainstay.kernel.group.StateMachine.FrozenState;
import io.mainstay.platform.Threads;

import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// When the state of a group is written, and which files are kept for a member that copies them. Apply thread only, but for what says otherwise.
final class SnapshotScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

    /// A state that cannot have more than this part of [RaftGroupsConfig#snapshotLogBytes] is written at once: another thread would cost more.
    private static final long SMALL_STATE_DIVISOR = 64;

    /// A snapshot that could not be written is tried again after so long.
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// After the last word of somebody who copies the files of a snapshot, the next one may be taken.
    private static final long PIN_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// It is taken all the same when the log has so many times more than after it usually is.
    private static final long MAX_PINNED_LOG_FACTOR = 16;

    /// A state of up to this size is written after each [RaftGroupsConfig#snapshotInterval].
    private static final long CHEAP_STATE_BYTES = 1 << 20;

    /// A larger one waits until the log has grown by this part of it...
    private static final long STATE_PER_LOG_BYTE = 4;

    /// ...or for this many intervals.
    private static final long MAX_INTERVALS = 120;

    private final LocalGroup group;
    private final JournalRaftLog log;
    private final StateMachineSet machines;
    private final SnapshotStore snapshots;
    private final JournalPayloadStore payloads;
    private final RaftGroupsConfig config;
    private final SnapshotListener listener;
    private final Threads threads;
    private final Runnable wake;
    private long bytesSinceSnapshot;
    private long stateBytes;
    private long payloadBytesAtSnapshot;

    /// What the state needed of bodies at its last snapshot or restore.
    private long retainedPayloadBytes;

    private long snapshotNanos;

    /// The offset of the snapshot that was taken last and is not known to be the group's yet, or -1.
    private long unconfirmedSnapshot = -1;

    /// Bytes of all entries in that snapshot.
    private long unconfirmedBytes;

    private boolean snapshotFailed;

    /// See [#pinFiles()].
    private volatile long pinnedUntil;

    private volatile boolean pinned;

    /// The one that another thread writes. Written by the apply thread.
    private volatile @Nullable AsyncSnapshot asyncSnapshot;

    SnapshotScheduler(
            LocalGroup group,
            JournalRaftLog log,
            StateMachineSet machines,
            SnapshotStore snapshots,
            JournalPayloadStore payloads,
            RaftGroupsConfig config,
            SnapshotListener listener,
            Threads threads,
            Runnable wake) {
        this.group = group;
        this.log = log;
        this.machines = machines;
        this.snapshots = snapshots;
        this.payloads = payloads;
        this.config = config;
        this.listener = listener;
        this.threads = threads;
        this.wake = wake;
        this.snapshotNanos = group.clock.nanoTime();
    }

    /// The machines were restored from a snapshot of so many bytes.
    void onRestored(long bytes) {
        retainedPayloadBytes = machines.livePayloadBytes();
        stateBytes = bytes;
        bytesSinceSnapshot = 0;
    }

    /// So many bytes of the log were applied.
    void onApplied(int bytes) {
        bytesSinceSnapshot += bytes;
    }

    /// The group is fenced: what is being written is of no use.
    void cancel() {
        AsyncSnapshot writing = asyncSnapshot;
        if (writing != null) {
            writing.cancel();
        }
    }

    /// Takes a snapshot if one is due; returns true if it took one.
    ///
    /// @param stopped nothing is applied any more
    /// @param withinCommand the last entry is a chunk of a large command, which no snapshot may
    ///     split
    /// @param next the first offset that is not applied
    /// @param lastEpoch of the entry before it, as `lastTimeMs`
    /// @param entryBytes of all entries before it
    boolean snapshotIfDue(
            boolean stopped,
            boolean withinCommand,
            long next,
            int lastEpoch,
            long lastTimeMs,
            long entryBytes) {
        if (unconfirmedSnapshot >= 0 && group.snapshotOffset >= unconfirmedSnapshot) {
            unconfirmedSnapshot = -1;
            payloads.onSnapshotDurable(unconfirmedBytes);
            machines.onSnapshotDurable();
        }
        AsyncSnapshot writing = asyncSnapshot;
        if (writing != null) {
            return writing.isDone() && !arePinned() && finish(writing, stopped);
        }
        if (stopped
                || withinCommand
                || group.isFenced()
                || group.newerFormat() != null
                || arePinned()
                || next <= group.snapshotOffset
                || bytesSinceSnapshot == 0
                // One that waits for a sync, or for its manifest, is not overtaken by the next one.
                || (snapshotFailed || unconfirmedSnapshot >= 0)
                        && group.clock.nanoTime() - snapshotNanos < RETRY_NANOS) {
            return false;
        }
        Duration age = Duration.ofNanos(group.clock.nanoTime() - snapshotNanos);
        // A large state is written the less often, so that it never costs more than the log itself.
        if (bytesSinceSnapshot < Math.max(config.snapshotLogBytes(), 2 * stateBytes)
                && !isDueByAge(age)
                && !retainsTooMuchJournal()) {
            return false;
        }
        OffsetAndEpoch id = new OffsetAndEpoch(next, lastEpoch);
        AsyncSnapshot started =
                new AsyncSnapshot(
                        id,
                        lastTimeMs,
                        entryBytes,
                        bytesSinceSnapshot,
                        // Bodies that are applied while another thread writes the state must stay.
                        Math.min(machines.payloadsNeededFrom(), entryBytes));
        // It grew by what the log brought at most.
        boolean small = stateBytes + bytesSinceSnapshot < config.snapshotLogBytes() / SMALL_STATE_DIVISOR;
        FrozenState state = small ? null : machines.frozenState();
        bytesSinceSnapshot = 0;
        payloadBytesAtSnapshot = machines.livePayloadBytes();
        retainedPayloadBytes = payloadBytesAtSnapshot;
        if (state != null) {
            asyncSnapshot = started;
            started.start(threads, group.name, snapshots, state, wake);
            return true;
        }
        return complete(
                started, () -> snapshots.writeState(id, lastTimeMs, entryBytes, machines::snapshot));
    }

    /// A snapshot shortens the next start and frees the journal. For a large state that is worth
    /// its cost only if enough log or enough bodies go with it.
    private boolean isDueByAge(Duration age) {
        Duration interval = config.snapshotInterval();
        return age.compareTo(interval) >= 0
                && (stateBytes <= CHEAP_STATE_BYTES
                        || bytesSinceSnapshot >= stateBytes / STATE_PER_LOG_BYTE
                        || retainedPayloadBytes - machines.livePayloadBytes() >= stateBytes
                        || group.journal.isFull()
                        || age.dividedBy(MAX_INTERVALS).compareTo(interval) >= 0);
    }

    /// Writes a state or finds out how that ended; returns its bytes.
    private interface StateWriter {
        long stateBytes() throws IOException;
    }

    private boolean finish(AsyncSnapshot written, boolean stopped) {
        asyncSnapshot = null;
        return !stopped
                && !group.isFenced()
                // A leader's snapshot that was taken over meanwhile has more.
                && written.id.offset() > Math.max(group.snapshotOffset, log.startOffset())
                && complete(written, written::stateBytes);
    }

    private boolean complete(AsyncSnapshot started, StateWriter written) {
        snapshotNanos = group.clock.nanoTime();
        try {
            stateBytes = written.stateBytes();
            payloads.releaseBefore(started.payloadsFrom);
        } catch (IOException | OutOfMemoryError e) {
            // Machines only tell their state, so it is sound, and its log is kept: nobody needs to
            // notice.
            snapshotFailed = true;
            bytesSinceSnapshot += started.logBytes;
            LOG.warn(
                    "Raft group {}: failed to write a snapshot, retrying in 30 s: {}",
                    group.name,
                    e.toString());
            return false;
        } catch (RuntimeException | Error e) {
            group.fence("writing a snapshot", e);
            return false;
        }
        snapshotFailed = false;
        snapshotNanos = group.clock.nanoTime();
        unconfirmedSnapshot = started.id.offset();
        unconfirmedBytes = started.entryBytes;
        listener.onSnapshotWritten(started.id, started.timeMs);
        return true;
    }

    /// The node stops. Any thread, after the apply thread.
    void close() {
        AsyncSnapshot writing = asyncSnapshot;
        if (writing != null) {
            writing.cancelAndJoin();
        }
    }

    /// A quiet group's few entries hold segments that a busy neighbour fills: more of them than its bodies would hold anyway.
    private boolean retainsTooMuchJournal() {
        long end = group.journal.end();
        long snapshot = log.positionAfter(group.snapshotOffset - 1);
        return end - Math.max(snapshot, log.oldestPosition(end))
                > Math.max(config.snapshotLogBytes(), payloadBytesAtSnapshot);
    }

    /// Names the files beside the latest snapshot, and keeps them for some seconds, as nothing goes that a snapshot names before there is another one.
    ///
    /// @return name and bytes of each; null if the snapshot is not the latest
    /// @throws IOException also if another one is being taken
    @Nullable Map<String, Long> pinFiles(OffsetAndEpoch snapshot) throws IOException {
        if (unconfirmedSnapshot >= 0 || asyncSnapshot != null) {
            throw new IOException("another snapshot is in progress");
        }
        if (!snapshots.latest().equals(Optional.of(snapshot))) {
            return null;
        }
        pinFiles();
        return snapshots.fileSizes(machines.filesDirectories());
    }

    /// Somebody still reads them. Any thread.
    void pinFiles() {
        pinnedUntil = group.clock.nanoTime() + PIN_NANOS;
        pinned = true;
    }

    private boolean arePinned() {
        if (pinned
                && (group.clock.nanoTime() - pinnedUntil >= 0
                        || bytesSinceSnapshot > MAX_PINNED_LOG_FACTOR * config.snapshotLogBytes())) {
            pinned = false;
        }
        return pinned;
    }
}
