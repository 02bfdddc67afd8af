package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.kernel.journal.Journal.JournalFullException;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Keeps bodies that are needed long from holding the journal: those in its oldest records are
/// written again at its end, and the records are given up.
///
/// ```
/// IDLE     apply thread: the journal is longer than it should be; what of the oldest records is needed?
/// READING  a thread of its own: these bodies are read into blocks
/// READ     driver: the blocks are appended
/// WRITTEN  driver: they are synced
/// MOVING   apply thread: readers find them there; the driver lets the journal go
/// ```
/// With `S` for [RaftGroupsConfig#payloadSpanBytes()] and `L` for the bytes of all bodies that the
/// node's machines need, the journal is *too long* if it reaches back from its end by more than `S
/// + 3 L`. A backlog that is consumed in the order in which it came is never copied, as it is
/// nearly all that the journal holds; and where old bodies are copied again and again because
/// others pass by, each turn of the journal brings more than `2 L` bytes of others for `L` copied
/// ones. A body's address stays what it is, so no state changes and no member needs to do what
/// another does.
///
/// Nothing is given up before what replaces it is durable, and a journal is cut from its end: so
/// after any crash each body is where it was, or at its new place, or at both. What is needed is
/// decided behind a durable snapshot only, and a state that is older than the decision asks for
/// nothing, see [PayloadBlock].
final class PayloadRelocator {

    private static final Logger LOG = LoggerFactory.getLogger(PayloadRelocator.class);

    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// After a failure nothing is moved for so long.
    private static final long FAILURE_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// What is read from the disk at once when one body is asked for, unless a single batch was larger.
    private static final int BLOCK_BYTES = 256 << 10;

    /// How much of the journal one move looks at: little where most is needed, much where nearly nothing is.
    private static final long MIN_RUN_BYTES = 4 << 20;

    private static final long MAX_RUN_BYTES = 64 << 20;

    private enum Stage {
        IDLE,
        READING,
        READ,
        WRITTEN,
        SWITCHING
    }

    private final long spanBytes;
    private final int blockBytes;
    private final Platform platform;
    private final Journal journal;
    private final WorkSignal driverSignal;

    /// What is under way; its stage says whose it is. Written before the stage.
    private @Nullable PayloadRelocation current;

    private long nextCheckAt;
    private long runBytes = MIN_RUN_BYTES;

    /// Why the last move failed, as far as people were told.
    private @Nullable String loggedFailure;

    private volatile Stage stage = Stage.IDLE;
    private volatile long relocatedBytes;

    PayloadRelocator(RaftGroupsConfig config, Platform platform, Journal journal, WorkSignal driverSignal) {
        this.spanBytes = config.payloadSpanBytes();
        this.platform = platform;
        this.journal = journal;
        this.driverSignal = driverSignal;
        // Small segments take small records.
        this.blockBytes = Math.min(BLOCK_BYTES, journal.stats().segmentBytes() / 4);
        this.nextCheckAt = platform.clock().nanoTime();
    }

    /// Bytes that were written again since the start. Any thread.
    long relocated() {
        return relocatedBytes;
    }

    /// Apply thread: begins a move if the journal is too long; returns whether there is more to do at once.
    boolean startIfDue(List<GroupRunner> groups) {
        if (stage != Stage.IDLE || platform.clock().nanoTime() - nextCheckAt < 0) {
            return false;
        }
        GroupApplier oldestApplier = null;
        long end = journal.end();
        long oldest = end - spanBytes;
        for (GroupRunner group : groups) {
            long position = group.applier().oldestPayloadPosition(end);
            if (position < oldest) {
                oldest = position;
                oldestApplier = group.applier();
            }
        }
        if (oldestApplier == null || end - oldest <= spanBytes + 3 * livePayloadBytes(groups)) {
            nextCheckAt = platform.clock().nanoTime() + CHECK_INTERVAL_NANOS;
            return false;
        }
        GroupApplier.RelocationStep step = oldestApplier.planRelocation(runBytes);
        switch (step) {
            case GroupApplier.RelocationStep.NotNow _ -> nextCheckAt = platform.clock().nanoTime() + CHECK_INTERVAL_NANOS;
            case GroupApplier.RelocationStep.Released _ -> {
                return true;
            }
            case GroupApplier.RelocationStep.Copy(PayloadRelocation relocation) -> {
                current = relocation;
                stage = Stage.READING;
                platform.threads().start("mainstay-relocate", () -> read(relocation));
            }
        }
        return false;
    }

    private static long livePayloadBytes(List<GroupRunner> groups) {
        long total = 0;
        for (GroupRunner group : groups) {
            total += group.applier().livePayloadBytes();
        }
        return total;
    }

    private void read(PayloadRelocation relocation) {
        try {
            relocation.read(blockBytes);
            stage = Stage.READ;
            driverSignal.wake();
        } catch (IOException e) {
            backOff(relocation, String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            relocation.group.fence("relocating old payloads", e);
            finish();
        }
    }

    /// Driver thread, before the journal is flushed.
    void tick() {
        // The stage first: in those that are the driver's nobody else changes what is under way.
        Stage now = stage;
        PayloadRelocation relocation = current;
        if (relocation == null) {
            return;
        }
        switch (now) {
            case READ -> write(relocation);
            case WRITTEN -> {
                if (journal.synced() >= relocation.writtenUpTo()) {
                    stage = Stage.SWITCHING;
                    relocation.group.whenApplied(-1, () -> relocated(relocation), reason -> finish());
                }
            }
            case IDLE, READING, SWITCHING -> {}
        }
    }

    /// Driver thread: true if a sync of the journal gives it something to do.
    boolean isWaitingForSync() {
        return stage == Stage.WRITTEN;
    }

    private void write(PayloadRelocation relocation) {
        LocalGroup group = relocation.group;
        if (group.isFenced() || group.payloads != relocation.payloads) {
            finish();
            return;
        }
        try {
            for (PayloadBlock.Builder block : relocation.built()) {
                long end =
                        journal.append(
                                RecordType.BODIES,
                                group.id,
                                block.start(),
                                block.end(),
                                0,
                                relocation.encode(block),
                                relocation.freesSpace());
                relocation.written(block, end);
            }
        } catch (JournalFullException e) {
            if (relocation.written().isEmpty()) {
                backOff(relocation, String.valueOf(e.getMessage()));
                return;
            }
            // What was written is good; the rest comes with another move, and is refused then.
        } catch (JournalFailedException e) {
            // The flush that follows tells everybody.
            finish();
            return;
        }
        stage = Stage.WRITTEN;
    }

    /// Apply thread: everything is durable at its new place.
    private void relocated(PayloadRelocation relocation) {
        if (relocation.group.payloads == relocation.payloads) {
            relocation.payloads.onRelocated(relocation.written());
            relocation.group.onPayloadsReleased();
            relocatedBytes += relocation.copiedBytes();
            boolean sparse = relocation.copiedBytes() < relocation.releasedBytes() / 8;
            runBytes = sparse ? Math.min(MAX_RUN_BYTES, 2 * runBytes) : MIN_RUN_BYTES;
            if (loggedFailure != null) {
                loggedFailure = null;
                LOG.info(
                        "Raft group {}: resumed relocating old messages out of the oldest journal segments",
                        relocation.group.name);
            }
        }
        finish();
    }

    private void finish() {
        PayloadRelocation finished = current;
        if (finished != null) {
            finished.finish();
        }
        current = null;
        stage = Stage.IDLE;
    }

    private void backOff(PayloadRelocation relocation, String reason) {
        if (!relocation.group.stopping && !reason.equals(loggedFailure)) {
            loggedFailure = reason;
            LOG.warn(
                    "Raft group {}: cannot relocate old messages, so the oldest journal segments cannot be deleted; retrying every {} s: {}",
                    relocation.group.name,
                    TimeUnit.NANOSECONDS.toSeconds(FAILURE_BACKOFF_NANOS),
                    reason);
        }
        nextCheckAt = platform.clock().nanoTime() + FAILURE_BACKOFF_NANOS;
        finish();
    }
}
