package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.RaftGroupsConfig;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Compacts the journal, so that long-lived payloads do not keep old segments from being deleted.
/// It rewrites the live payloads of the oldest records at the journal's end, and releases those
/// records. Used only until the node starts to write sealed segments.
///
/// ```
/// IDLE       apply thread: if the journal is too long, find the oldest records' live payloads
/// READING    a separate thread reads these payloads into blocks
/// READ       driver: append the blocks
/// WRITTEN    driver: wait for their sync
/// SWITCHING  apply thread: point readers to the blocks; the driver then releases the old records
/// ```
/// Let `S` be [RaftGroupsConfig#payloadSpanBytes()] and `L` the bytes of all live payloads on the
/// node. The journal is *too long* if it spans more than `S + 3 L`. A backlog that is consumed in
/// FIFO order is never copied, because it makes up nearly the whole journal. If old payloads are
/// copied repeatedly because newer traffic passes them, each cycle copies `L` bytes for more than
/// `2 L` bytes of that traffic. A payload keeps its address, so no replicated state changes and
/// each replica relocates independently.
///
/// No record is released before its replacement is durable, and a crash loses only a suffix of the
/// journal. So after any crash each payload is at its old location, its new one, or both. Only
/// records below a durable snapshot are relocated, and a state older than the liveness decision
/// reads no payloads, see [PayloadBlock].
public final class PayloadRelocator {

    private static final Logger LOG = LoggerFactory.getLogger(PayloadRelocator.class);

    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Pause after a failed relocation.
    private static final long FAILURE_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// Max block size, which is what reading one payload loads from disk. Exceeded only if a single
    /// batch was larger.
    private static final int BLOCK_BYTES = 256 << 10;

    /// Bounds of the journal bytes that one relocation examines: few if most payloads are live,
    /// many if almost none are.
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
    private final Supplier<List<RelocationSource>> sources;
    private final Runnable wakeDriver;
    private final AtomicLong nodeLiveBytes;
    private long reportedLiveBytes;
    private long nextReportAt;

    /// The relocation in progress. The stage determines which thread owns it. Written before
    /// `stage`.
    private @Nullable PayloadRelocation current;

    private long nextCheckAt;
    private long runBytes = MIN_RUN_BYTES;

    /// The last failure that was logged, to avoid repeating it.
    private @Nullable String loggedFailure;

    private volatile Stage stage = Stage.IDLE;
    private volatile long relocatedBytes;

    /// @param sources returns the current source of each group of one shard
    /// @param nodeLiveBytes the sum of the live payload bytes that the relocators of all shards report
    public PayloadRelocator(
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            Supplier<List<RelocationSource>> sources,
            AtomicLong nodeLiveBytes,
            Runnable wakeDriver) {
        this.nodeLiveBytes = nodeLiveBytes;
        this.nextReportAt = platform.clock().nanoTime();
        this.spanBytes = config.payloadSpanBytes();
        this.platform = platform;
        this.journal = journal;
        this.sources = sources;
        this.wakeDriver = wakeDriver;
        // Small segments need small records.
        this.blockBytes = Math.min(BLOCK_BYTES, journal.stats().segmentBytes() / 4);
        this.nextCheckAt = platform.clock().nanoTime();
    }

    /// Returns the bytes relocated since the start. Any thread.
    public long relocated() {
        return relocatedBytes;
    }

    /// Starts a relocation if the journal is too long; returns whether to call again immediately.
    /// Apply thread only.
    public boolean startIfDue() {
        if (stage != Stage.IDLE || platform.clock().nanoTime() - nextCheckAt < 0) {
            return false;
        }
        List<RelocationSource> groups = sources.get();
        if (platform.clock().nanoTime() - nextReportAt >= 0) {
            reportLiveBytes(groups);
        }
        RelocationSource oldestGroup = null;
        long end = journal.end();
        long oldest = end - spanBytes;
        for (RelocationSource group : groups) {
            long position = group.oldestPayloadPosition(end);
            if (position < oldest) {
                oldest = position;
                oldestGroup = group;
            }
        }
        if (oldestGroup == null || end - oldest <= spanBytes + 3 * reportLiveBytes(groups)) {
            nextCheckAt = platform.clock().nanoTime() + CHECK_INTERVAL_NANOS;
            return false;
        }
        RelocationStep step = oldestGroup.planRelocation(runBytes);
        switch (step) {
            case RelocationStep.NotNow _ ->
                    nextCheckAt = platform.clock().nanoTime() + CHECK_INTERVAL_NANOS;
            case RelocationStep.Released _ -> {
                return true;
            }
            case RelocationStep.Copy(PayloadRelocation relocation) -> {
                current = relocation;
                stage = Stage.READING;
                platform.threads().start("mainstay-relocate", () -> read(relocation));
            }
        }
        return false;
    }

    /// Reports this shard's live bytes, and returns those of the node.
    private long reportLiveBytes(List<RelocationSource> groups) {
        long total = 0;
        for (RelocationSource group : groups) {
            total += group.livePayloadBytes();
        }
        long change = total - reportedLiveBytes;
        reportedLiveBytes = total;
        nextReportAt = platform.clock().nanoTime() + REPORT_INTERVAL_NANOS;
        return nodeLiveBytes.addAndGet(change);
    }

    private void read(PayloadRelocation relocation) {
        try {
            relocation.read(blockBytes);
            stage = Stage.READ;
            wakeDriver.run();
        } catch (IOException e) {
            backOff(relocation, String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            relocation.group.fence("relocating old payloads", e);
            finish();
        }
    }

    /// Advances the relocation. Called on the driver thread, before the journal is flushed.
    public void tick() {
        // Read the stage first: in the driver's stages no other thread changes `current`.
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
                    relocation.group.whenApplied(
                            -1, () -> relocated(relocation), reason -> finish());
                }
            }
            case IDLE, READING, SWITCHING -> {}
        }
    }

    /// Whether the relocation waits for a sync of the journal. Driver thread only.
    public boolean isWaitingForSync() {
        return stage == Stage.WRITTEN;
    }

    private void write(PayloadRelocation relocation) {
        PayloadOwner group = relocation.group;
        if (group.isFenced() || group.currentPayloads() != relocation.payloads) {
            finish();
            return;
        }
        try {
            for (PayloadBlock.Builder block : relocation.built()) {
                long end =
                        journal.append(
                                RecordType.BODIES,
                                group.id(),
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
            // The written blocks are valid. The rest is left to a later relocation, which will be
            // rejected.
        } catch (JournalFailedException e) {
            // The next flush reports the failure to all groups.
            finish();
            return;
        }
        stage = Stage.WRITTEN;
    }

    /// Switches readers to the new blocks, which are durable. Apply thread only.
    private void relocated(PayloadRelocation relocation) {
        if (relocation.group.currentPayloads() == relocation.payloads) {
            relocation.payloads.onRelocated(relocation.written());
            relocation.group.onPayloadsReleased();
            relocatedBytes += relocation.copiedBytes();
            boolean sparse = relocation.copiedBytes() < relocation.releasedBytes() / 8;
            runBytes = sparse ? Math.min(MAX_RUN_BYTES, 2 * runBytes) : MIN_RUN_BYTES;
            if (loggedFailure != null) {
                loggedFailure = null;
                LOG.info(
                        "Raft group {}: resumed relocating old messages out of the oldest journal segments",
                        relocation.group.name());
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
        if (!relocation.group.isStopping() && !reason.equals(loggedFailure)) {
            loggedFailure = reason;
            LOG.warn(
                    "Raft group {}: cannot relocate old messages, so the oldest journal segments cannot be deleted; retrying every {} s: {}",
                    relocation.group.name(),
                    TimeUnit.NANOSECONDS.toSeconds(FAILURE_BACKOFF_NANOS),
                    reason);
        }
        nextCheckAt = platform.clock().nanoTime() + FAILURE_BACKOFF_NANOS;
        finish();
    }
}
