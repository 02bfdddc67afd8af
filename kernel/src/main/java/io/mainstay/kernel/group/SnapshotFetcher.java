package io.mainstay.kernel.group;

import io.mainstay.common.Check;
import io.mainstay.kernel.journal.Journal.JournalFullException;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Threads;

import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// What a member needs beside the state of the machines before it may take over a snapshot of another one: the bodies that are still needed, and files that the state names. The
/// engine fetches the snapshot when everything is here and synced; until then it asks the leader for nothing, again and again, so that both know of each other.
///
/// ```
/// LENGTH   how long is the sequence of all entries in the snapshot?
/// MISSING  apply thread: which ranges of it does no block here stand for?
/// BODIES   one piece after the other goes to the journal
/// FILES    which files are there? The leader keeps them for a while
/// COPYING  one piece after the other goes to a file
/// SYNCING  → COMPLETE
/// ```
/// What has come stays: after a cut, a new leader or a newer snapshot only the rest is asked for. So it ends, however much the leader takes meanwhile. Nothing is larger than a
/// piece. Driver thread, but for what says otherwise.
final class SnapshotFetcher {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

    /// After a failure.
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Nobody wants the snapshot any more if the engine did not ask for so long.
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// A whole record of the journal is read for each body in it.
    private static final int MAX_BLOCK_BYTES = 256 << 10;

    private static final long MIN_SPAN = 64 << 10;
    private static final long MAX_SPAN = 64 << 20;

    private enum Stage {
        IDLE,
        LENGTH,
        MISSING,
        PAYLOADS,
        FILES,
        COPYING,
        SYNCING,
        COMPLETE,
        /// The leader has a newer snapshot.
        OUTDATED
    }

    private final LocalGroup group;
    private final JournalPayloadStore payloads;
    private final SnapshotStore snapshots;
    private final BulkLink link;
    private final Threads threads;

    /// Shared by all groups: one piece is under way at a time.
    private final AtomicBoolean fetchInFlight;

    private Stage stage = Stage.IDLE;
    private @Nullable OffsetAndEpoch snapshot;
    private int leader;

    /// Answers of earlier questions are nobody's.
    private int generation;

    private boolean requestInFlight;
    private long lastRequestedAt;
    private long nextAt;
    private long length;
    private final Queue<long[]> missing = new ArrayDeque<>();
    private long span = 16 * MIN_SPAN;
    private long writtenUpTo;
    private long receivedBytes;

    /// By name, what there is to copy, and how much of it is here.
    private final Map<String, Long> files = new TreeMap<>();

    private final Map<String, Long> copied = new TreeMap<>();

    SnapshotFetcher(
            LocalGroup group,
            JournalPayloadStore payloads,
            SnapshotStore snapshots,
            BulkLink link,
            Threads threads,
            AtomicBoolean fetchInFlight) {
        this.group = group;
        this.payloads = payloads;
        this.snapshots = snapshots;
        this.link = link;
        this.threads = threads;
        this.fetchInFlight = fetchInFlight;
    }

    /// The engine wants a snapshot of that node.
    ///
    /// @return whether it may have it
    boolean prepare(OffsetAndEpoch snapshotId, int node) {
        long now = group.clock.nanoTime();
        lastRequestedAt = now;
        if (!snapshotId.equals(snapshot) || node != leader) {
            if (stage == Stage.COMPLETE) {
                // What was copied has other names by now.
                copied.clear();
            }
            snapshot = snapshotId;
            leader = node;
            enterStage(Stage.LENGTH, now);
            payloads.setReceiving(true);
        }
        return group.rules.mayInstallSnapshot(stage == Stage.COMPLETE);
    }

    /// True once if the engine is to ask anew which snapshot there is.
    boolean consumeOutdated() {
        if (stage != Stage.OUTDATED) {
            return false;
        }
        reset();
        return true;
    }

    private void enterStage(Stage next, long at) {
        stage = next;
        nextAt = at;
        if (requestInFlight) {
            requestInFlight = false;
            fetchInFlight.set(false);
        }
        generation++;
    }

    /// Somebody waits for a sync of what was written.
    boolean isWaitingForSync() {
        return stage == Stage.SYNCING;
    }

    /// Does what is due; returns the nanoseconds until there is more.
    long tick() {
        if (snapshot == null) {
            return Long.MAX_VALUE;
        }
        long now = group.clock.nanoTime();
        if (now - lastRequestedAt > IDLE_TIMEOUT_NANOS) {
            reset();
            copied.clear();
            return Long.MAX_VALUE;
        }
        if (stage == Stage.SYNCING && group.journal.synced() >= writtenUpTo) {
            stage = Stage.COMPLETE;
            if (receivedBytes > 0) {
                LOG.info(
                        "Raft group {}: received {} bytes of messages from {} with its snapshot at offset {}",
                        group.name,
                        receivedBytes,
                        group.displayName(leader),
                        snapshot.offset());
            }
        }
        if (requestInFlight
                || stage == Stage.SYNCING
                || stage == Stage.COMPLETE
                || stage == Stage.OUTDATED) {
            return IDLE_TIMEOUT_NANOS;
        }
        if (now - nextAt < 0) {
            return nextAt - now;
        }
        if (stage == Stage.MISSING) {
            findMissingRanges();
            return IDLE_TIMEOUT_NANOS;
        }
        if (!fetchInFlight.compareAndSet(false, true)) {
            nextAt = now + RETRY_NANOS / 20;
            return RETRY_NANOS / 20;
        }
        requestInFlight = true;
        sendRequest();
        return IDLE_TIMEOUT_NANOS;
    }

    /// The member goes on without it, or has it.
    private void reset() {
        enterStage(Stage.IDLE, 0);
        snapshot = null;
        missing.clear();
        payloads.setReceiving(false);
    }

    private void sendRequest() {
        OffsetAndEpoch snapshotId = snapshot;
        if (snapshotId == null) {
            return;
        }
        if (stage == Stage.LENGTH) {
            sendRequest(
                    SnapshotServer.requestHeader(SnapshotServer.LENGTH, group.id, snapshotId, 0),
                    response -> {
                        length = response.getLong();
                        stage = Stage.MISSING;
                    });
            return;
        }
        switch (stage) {
            case PAYLOADS -> requestPayloads(snapshotId);
            case FILES ->
                    sendRequest(
                            SnapshotServer.requestHeader(SnapshotServer.FILES, group.id, snapshotId, 0),
                            response -> {
                                files.clear();
                                files.putAll(SnapshotServer.decodeList(response));
                                stage = Stage.COPYING;
                                copyNext();
                            });
            case COPYING -> requestFile(snapshotId);
            case IDLE, LENGTH, MISSING, SYNCING, COMPLETE, OUTDATED ->
                    Check.that(false, "stage %s has no request to send", stage);
        }
    }

    private void requestPayloads(OffsetAndEpoch snapshotId) {
        long[] range = missing.element();
        int max = Math.min(MAX_BLOCK_BYTES, group.journal.stats().segmentBytes() / 4);
        sendRequest(
                SnapshotServer.payloadsRequest(group.id, snapshotId, range[0], range[1], span, max),
                response -> onPayloads(range, response));
    }

    /// The file that is to be copied on; null if all are here.
    private @Nullable String nextIncompleteFile() {
        for (Map.Entry<String, Long> file : files.entrySet()) {
            if (copied.getOrDefault(file.getKey(), 0L) < file.getValue()) {
                return file.getKey();
            }
        }
        return null;
    }

    private void requestFile(OffsetAndEpoch snapshotId) {
        String name = Check.present(nextIncompleteFile(), "no file is left to copy");
        long from = copied.getOrDefault(name, 0L);
        sendRequest(
                SnapshotServer.fileRequest(group.id, snapshotId, name, from),
                response ->
                        runOffDriver(
                                () -> {
                                    try (Disk.File copy = snapshots.openIncomingFile(name)) {
                                        copy.write(response.duplicate(), from);
                                    }
                                },
                                () -> {
                                    copied.put(name, from + response.remaining());
                                    copyNext();
                                }));
    }

    private void copyNext() {
        OffsetAndEpoch snapshotId = snapshot;
        if (nextIncompleteFile() != null || snapshotId == null) {
            return;
        }
        Set<String> names = Set.copyOf(files.keySet());
        runOffDriver(() -> snapshots.onFilesReceived(snapshotId, names), () -> stage = Stage.SYNCING);
    }

    private interface DiskTask {
        void run() throws IOException;
    }

    /// What the disk does must not hold up the driver.
    private void runOffDriver(DiskTask task, Runnable then) {
        int startGeneration = generation;
        // Nothing else is asked meanwhile.
        nextAt = group.clock.nanoTime() + Long.MAX_VALUE / 4;
        threads.start(
                "mainstay-intake",
                () -> {
                    IOException failure = null;
                    try {
                        task.run();
                    } catch (IOException e) {
                        failure = e;
                    }
                    IOException reason = failure;
                    group.runOnDriver(
                            () -> {
                                if (startGeneration == generation) {
                                    nextAt = group.clock.nanoTime();
                                    if (reason == null) {
                                        then.run();
                                    } else {
                                        onFailure(String.valueOf(reason.getMessage()));
                                    }
                                }
                            });
                });
    }

    /// Files may be gone meanwhile: then there is another snapshot.
    private void onFailure(String reason) {
        LOG.debug("Raft group {}: failed to fetch the payloads or files of a snapshot, retrying: {}", group.name, reason);
        if (stage == Stage.COPYING) {
            stage = Stage.FILES;
        }
        nextAt = group.clock.nanoTime() + RETRY_NANOS;
    }

    private void sendRequest(ByteBuffer request, Consumer<ByteBuffer> then) {
        int startGeneration = generation;
        link.request(leader, request.flip())
                .whenComplete(
                        (response, failure) ->
                                group.runOnDriver(
                                        () -> {
                                            if (startGeneration == generation) {
                                                requestInFlight = false;
                                                fetchInFlight.set(false);
                                                if (response == null) {
                                                    onFailure(String.valueOf(failure));
                                                } else {
                                                    onResponse(response, then);
                                                }
                                            }
                                        }));
    }

    private void onResponse(ByteBuffer response, Consumer<ByteBuffer> then) {
        if (!response.hasRemaining()) {
            enterStage(Stage.OUTDATED, 0);
        } else {
            then.accept(response);
        }
    }

    private void findMissingRanges() {
        int startGeneration = generation;
        nextAt = group.clock.nanoTime() + IDLE_TIMEOUT_NANOS;
        group.whenApplied(
                -1,
                () -> {
                    List<Long> ranges = payloads.missingRanges(length);
                    group.runOnDriver(
                            () -> {
                                if (startGeneration == generation && stage == Stage.MISSING) {
                                    enterStage(ranges);
                                }
                            });
                },
                reason -> {});
    }

    private void enterStage(@Nullable List<Long> ranges) {
        if (ranges == null) {
            nextAt = group.clock.nanoTime() + RETRY_NANOS;
            return;
        }
        missing.clear();
        for (int i = 0; i < ranges.size(); i += 2) {
            missing.add(new long[] {ranges.get(i), ranges.get(i + 1)});
        }
        nextAt = group.clock.nanoTime();
        stage = missing.isEmpty() ? Stage.FILES : Stage.PAYLOADS;
    }

    private void onPayloads(long[] range, ByteBuffer response) {
        long reached = response.getLong();
        if (response.hasRemaining()) {
            ByteBuffer block = response.slice();
            long recordEnd;
            try {
                recordEnd =
                        group.journal.append(
                                RecordType.BODIES,
                                group.id,
                                range[0],
                                reached,
                                0,
                                block.duplicate(),
                                false);
            } catch (JournalFullException e) {
                // It waits until there is space.
                nextAt = group.clock.nanoTime() + IDLE_TIMEOUT_NANOS / 3;
                return;
            }
            payloads.onBlockReceived(PayloadBlock.replayed(range[0], reached, recordEnd, block));
            writtenUpTo = recordEnd;
            receivedBytes += block.remaining();
        }
        // As much as filled a piece, or more where little is needed.
        boolean wholeSpan = reached >= Math.min(range[1], range[0] + span);
        span = Math.clamp(wholeSpan ? 2 * span : reached - range[0], MIN_SPAN, MAX_SPAN);
        range[0] = reached;
        if (reached >= range[1]) {
            missing.remove();
        }
        if (missing.isEmpty()) {
            stage = Stage.FILES;
        }
    }
}
