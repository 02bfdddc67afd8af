package io.mainstay.kernel.group.snapshot;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.sealing.SegmentMaintenance;
import io.mainstay.kernel.group.sealing.SegmentTransfer;
import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Threads;

import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Fetches the live payloads and the files that a leader's snapshot refers to, before the snapshot
/// may be installed. The engine fetches the snapshot itself once they are all synced locally. Until
/// then it sends zero-byte snapshot fetches, which act as heartbeats.
///
/// ```
/// LENGTH    request the total entry bytes of the snapshot
/// MISSING   wait until the replica has sealed the payloads that it has
/// SEGMENTS  fetch the later ones chunk by chunk into sealed segments
/// FILES     request the file list; the leader pins the files for a while
/// COPYING   fetch the files chunk by chunk
/// COMPLETE
/// ```
/// The transfer is resumable: after a disconnect, a leader change or a newer snapshot, only the
/// rest is fetched. So it finishes however much the leader appends meanwhile. No message or buffer
/// is larger than one chunk. Confined to the driver thread unless noted.
public final class SnapshotFetcher {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

    /// Delay before a retry.
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The transfer is aborted if the engine has not requested the snapshot for this long.
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long MIN_SPAN = 64 << 10;
    private static final long MAX_SPAN = 64 << 20;

    private enum Stage {
        IDLE,
        LENGTH,
        MISSING,
        SEGMENTS,
        FILES,
        COPYING,
        COMPLETE,
        /// The leader has a newer snapshot.
        OUTDATED
    }

    private final SnapshotOwner group;
    private final JournalRaftLog log;
    private final JournalPayloadStore payloads;
    private final SnapshotStore snapshots;
    private final BulkLink link;
    private final Threads threads;
    private final SegmentMaintenance segments;
    private final SegmentTransfer.Receiver receiver;

    /// Shared by all groups: one chunk is in flight at a time.
    private final AtomicBoolean fetchInFlight;

    private Stage stage = Stage.IDLE;
    private @Nullable OffsetAndEpoch snapshot;
    private int leader;

    /// Incremented to invalidate the responses to earlier requests.
    private int generation;

    private boolean requestInFlight;
    private long lastRequestedAt;
    private long nextAt;
    private long length;
    private long segmentsFrom;
    private long span = 16 * MIN_SPAN;
    private long receivedBytes;

    /// The size of each file to copy, and the bytes copied so far, by file name.
    private final Map<String, Long> files = new TreeMap<>();

    private final Map<String, Long> copied = new TreeMap<>();

    public SnapshotFetcher(
            SnapshotOwner group,
            JournalRaftLog log,
            JournalPayloadStore payloads,
            SnapshotStore snapshots,
            BulkLink link,
            Threads threads,
            SegmentMaintenance segments,
            AtomicBoolean fetchInFlight) {
        this.segments = segments;
        this.receiver = segments.newReceiver(payloads.segments());
        this.group = group;
        this.log = log;
        this.payloads = payloads;
        this.snapshots = snapshots;
        this.link = link;
        this.threads = threads;
        this.fetchInFlight = fetchInFlight;
    }

    /// Starts or continues the transfer for a snapshot that the engine requests from `node`.
    ///
    /// @return whether the transfer is complete, so that the engine may fetch the snapshot
    public boolean prepare(OffsetAndEpoch snapshotId, int node) {
        long now = group.clock().nanoTime();
        lastRequestedAt = now;
        if (!snapshotId.equals(snapshot) || node != leader) {
            if (stage == Stage.COMPLETE) {
                // The files of the completed transfer have been renamed by now.
                copied.clear();
            }
            snapshot = snapshotId;
            leader = node;
            enterStage(Stage.LENGTH, now);
            payloads.setReceiving(true);
        }
        return group.rules().mayInstallSnapshot(stage == Stage.COMPLETE);
    }

    /// Returns true once if the snapshot is outdated and the engine must request the leader's
    /// latest.
    public boolean consumeOutdated() {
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

    /// Advances the transfer; returns the nanoseconds until the next step is due.
    public long tick() {
        if (snapshot == null) {
            return Long.MAX_VALUE;
        }
        long now = group.clock().nanoTime();
        if (now - lastRequestedAt > IDLE_TIMEOUT_NANOS) {
            reset();
            copied.clear();
            return Long.MAX_VALUE;
        }
        if (requestInFlight || stage == Stage.COMPLETE || stage == Stage.OUTDATED) {
            return IDLE_TIMEOUT_NANOS;
        }
        if (now - nextAt < 0) {
            return nextAt - now;
        }
        if (stage == Stage.MISSING) {
            if (segments.isSealing(payloads)) {
                return RETRY_NANOS / 20;
            }
            stage = Stage.SEGMENTS;
        }
        if (stage == Stage.SEGMENTS) {
            segmentsFrom = receiver.nextAddress();
            if (payloads.segments().sealedEnd() >= length) {
                stage = Stage.FILES;
            } else if (segmentsFrom >= length) {
                runOffDriver(receiver::commit, () -> {});
                return IDLE_TIMEOUT_NANOS;
            }
        }
        if (!fetchInFlight.compareAndSet(false, true)) {
            nextAt = now + RETRY_NANOS / 20;
            return RETRY_NANOS / 20;
        }
        requestInFlight = true;
        sendRequest();
        return IDLE_TIMEOUT_NANOS;
    }

    /// Ends the transfer, because the snapshot is installed or no longer needed.
    public void reset() {
        enterStage(Stage.IDLE, 0);
        snapshot = null;
        payloads.setReceiving(false);
        if (receiver.hasBatch()) {
            threads.start("mainstay-fetch", receiver::abort);
        }
    }

    private void sendRequest() {
        OffsetAndEpoch snapshotId = snapshot;
        if (snapshotId == null) {
            return;
        }
        if (stage == Stage.LENGTH) {
            sendRequest(
                    SnapshotServer.requestHeader(SnapshotServer.LENGTH, group.id(), snapshotId, 0),
                    response -> {
                        length = response.getLong();
                        stage = Stage.MISSING;
                    });
            return;
        }
        switch (stage) {
            case SEGMENTS -> requestSegments(snapshotId, segmentsFrom, length);
            case FILES ->
                    sendRequest(
                            SnapshotServer.requestHeader(
                                    SnapshotServer.FILES, group.id(), snapshotId, 0),
                            response -> {
                                files.clear();
                                files.putAll(SnapshotServer.decodeList(response));
                                stage = Stage.COPYING;
                                copyNext();
                            });
            case COPYING -> requestFile(snapshotId);
            case IDLE, LENGTH, MISSING, COMPLETE, OUTDATED ->
                    Check.that(false, "stage %s has no request to send", stage);
        }
    }

    private void requestSegments(OffsetAndEpoch snapshotId, long from, long to) {
        sendRequest(
                SnapshotServer.segmentsRequest(group.id(), snapshotId, from, to, span),
                response -> {
                    if (response.remaining() > Long.BYTES && !hasRoom()) {
                        // Retry until the disk has space.
                        nextAt = group.clock().nanoTime() + IDLE_TIMEOUT_NANOS / 3;
                        return;
                    }
                    adaptSpan(from, to, response.getLong(response.position()));
                    receivedBytes += response.remaining() - Long.BYTES;
                    runOffDriver(() -> receiver.onResponse(from, response, to), () -> {});
                });
    }

    /// The replica's old log retains the journal until the snapshot replaces it. Waiting at the
    /// watermark could thus wait for space that only this transfer frees.
    private boolean hasRoom() {
        long end = group.journal().end();
        return group.journal().hasRoomToRelease(end - log.oldestPosition(end));
    }

    /// Adapts the span to what filled one chunk, or doubles it if the range has few live payloads.
    private void adaptSpan(long from, long to, long reached) {
        boolean wholeSpan = reached >= Math.min(to, from + span);
        span = Math.clamp(wholeSpan ? 2 * span : reached - from, MIN_SPAN, MAX_SPAN);
    }

    /// Returns the next file to copy, or null if all are complete.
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
                SnapshotServer.fileRequest(group.id(), snapshotId, name, from),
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
        runOffDriver(
                () -> snapshots.onFilesReceived(snapshotId, names), () -> onComplete(snapshotId));
    }

    private void onComplete(OffsetAndEpoch snapshotId) {
        stage = Stage.COMPLETE;
        if (receivedBytes > 0) {
            LOG.info(
                    "Raft group {}: received {} bytes of messages from {} with its snapshot at offset {}",
                    group.name(),
                    receivedBytes,
                    group.displayName(leader),
                    snapshotId.offset());
        }
    }

    private interface DiskTask {
        void run() throws IOException;
    }

    /// Runs disk I/O on a separate thread, so that it does not block the driver.
    private void runOffDriver(DiskTask task, Runnable then) {
        int startGeneration = generation;
        // Send no request until the task has finished.
        nextAt = group.clock().nanoTime() + Long.MAX_VALUE / 4;
        threads.start(
                "mainstay-fetch",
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
                                    nextAt = group.clock().nanoTime();
                                    if (reason == null) {
                                        then.run();
                                    } else {
                                        onFailure(String.valueOf(reason.getMessage()));
                                    }
                                }
                            });
                });
    }

    /// Schedules a retry. It lists the files again, because a newer snapshot may have replaced
    /// them.
    private void onFailure(String reason) {
        LOG.debug(
                "Raft group {}: failed to fetch the payloads or files of a snapshot, retrying: {}",
                group.name(),
                reason);
        if (stage == Stage.COPYING) {
            stage = Stage.FILES;
        }
        nextAt = group.clock().nanoTime() + RETRY_NANOS;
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
            group.size().onFetched(response.remaining());
            then.accept(response);
        }
    }
}
