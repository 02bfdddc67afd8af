package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.CommittedBatches;
import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.BulkLink;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Keeps a follower's state current while its journal has no room for entries.
///
/// The follower drops what it fetches, so to raft it is slow, and acknowledges nothing. A replica
/// of a group that every node reads locally also requests the committed batches from the leader,
/// and applies them from memory. Its state is then ahead of its log, until the log has caught up.
/// That is safe because a majority has stored them, and because a replica that lacks committed
/// entries cannot be elected. It takes no snapshot meanwhile. If the leader has deleted the entries
/// that it needs, as after a restart, it first loads the leader's snapshot from memory too.
///
/// Confined to the driver thread, unless noted.
final class RemoteLogTail {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteLogTail.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /// The state counts as outdated once the leader has served no request for this long.
    private static final long OUTDATED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LocalGroup group;

    /// By last offset. The driver adds, and the apply thread removes.
    private final ConcurrentSkipListMap<Long, BatchRef> batches = new ConcurrentSkipListMap<>();

    private volatile boolean isOutOfSpace;
    private volatile boolean isActive;
    private volatile long servedAt;
    private volatile boolean hasCaughtUp;

    /// A state that the apply thread has yet to load.
    private final AtomicReference<@Nullable RemoteState> received = new AtomicReference<>();

    /// The snapshot that the leader has last offered instead of entries.
    private OffsetAndEpoch offered = SnapshotStore.INITIAL;

    private @Nullable RemoteState receiving;
    private boolean isRequesting;
    private boolean wasShort;
    private long nextAt;

    /// The received part of a batch that exceeds one response, and its first offset.
    private ByteBuffer partial = ByteBuffer.allocate(0);

    private long partialOffset = -1;

    RemoteLogTail(LocalGroup group) {
        this.group = group;
    }

    /// Removes the entries from a response if the journal has no room, and returns whether it did.
    boolean strip(FetchResponseData fetched) {
        if (fetched.responses().isEmpty()) {
            return false;
        }
        var partition = fetched.responses().get(0).partitions().get(0);
        if (partition.errorCode() != Errors.NONE.code() || partition.snapshotId().epoch() >= 0) {
            return false;
        }
        int bytes = partition.records() == null ? 0 : partition.records().sizeInBytes();
        isOutOfSpace = bytes > 0 && !group.journal.hasRoomToReplicate(bytes);
        if (!isOutOfSpace) {
            return false;
        }
        partition.setRecords(MemoryRecords.EMPTY);
        activate();
        return true;
    }

    /// Whether the engine must not fetch a snapshot, which would fence a replica that can still serve.
    boolean defersSnapshot(OffsetAndEpoch id) {
        if (!group.journal.isExhausted()) {
            return false;
        }
        offered = id;
        isOutOfSpace = true;
        activate();
        return isFollowing();
    }

    /// Whether the state has reached the leader's since the disk became full. Any thread.
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    private void activate() {
        if (!isActive) {
            hasCaughtUp = false;
            wasShort = false;
            servedAt = group.clock.nanoTime();
            nextAt = servedAt;
            isActive = true;
            LOG.warn(
                    "Raft group {} stops storing entries on this node: the disk is full",
                    group.name);
        }
    }

    /// Whether the log has fallen behind for lack of space, and has not caught up. Any thread.
    boolean isActive() {
        return isActive;
    }

    /// Whether the state follows the leader although the log does not. Any thread.
    boolean isFollowing() {
        return isActive
                && !group.info.isPlaced()
                && group.clock.nanoTime() - servedAt < OUTDATED_NANOS;
    }

    /// Requests the next batches once the previous ones are applied; returns the nanoseconds until
    /// the next call is due.
    long tick(BulkLink link) {
        if (!isActive) {
            return Long.MAX_VALUE;
        }
        long next = group.applied + 1;
        long committedEnd = group.log.committedEnd();
        if (!isOutOfSpace && committedEnd >= next || group.leaderTerm >= 0) {
            isActive = false;
            stopReceiving();
            LOG.info("Raft group {} stores entries on this node again", group.name);
            return Long.MAX_VALUE;
        }
        long now = group.clock.nanoTime();
        int leader = group.leader;
        if (!group.info.isPlaced()
                && !isRequesting
                && now - nextAt >= 0
                && leader >= 0
                && leader != group.nodeId
                && next >= committedEnd
                && received.get() == null
                && batches.ceilingKey(next) == null) {
            isRequesting = true;
            if (receiving instanceof RemoteState state) {
                link.request(
                                leader,
                                SnapshotServer.stateRequest(group.id, state.id, state.position()))
                        .whenComplete(
                                (response, _) -> group.runOnDriver(() -> onState(state, response)));
                return POLL_NANOS;
            }
            if (partialOffset != next) {
                partial = ByteBuffer.allocate(0);
                partialOffset = next;
            }
            link.request(leader, SnapshotServer.logRequest(group.id, next, partial.remaining()))
                    .whenComplete((response, _) -> group.runOnDriver(() -> onResponse(response)));
        }
        return POLL_NANOS;
    }

    private void onResponse(@Nullable ByteBuffer response) {
        isRequesting = false;
        nextAt = group.clock.nanoTime() + POLL_NANOS;
        if (response == null) {
            if (isActive && offered.offset() > group.applied + 1) {
                receiving = new RemoteState(offered, group.largeCommands());
            }
            return;
        }
        servedAt = group.clock.nanoTime();
        // Under steady writes no response is empty. The previous one is applied by now.
        hasCaughtUp = hasCaughtUp || wasShort;
        wasShort = response.remaining() < CommittedBatches.MAX_BYTES / 2;
        if (!response.hasRemaining()) {
            hasCaughtUp = true;
            group.wakeApplier();
            return;
        }
        nextAt = servedAt;
        partial =
                ByteBuffer.allocate(partial.remaining() + response.remaining())
                        .put(partial)
                        .put(response)
                        .flip();
        for (RecordBatch batch : MemoryRecords.readableRecords(partial.slice()).batches()) {
            batch.ensureValid();
            byte[] bytes = new byte[batch.sizeInBytes()];
            partial.get(bytes);
            batches.put(batch.lastOffset(), BatchRef.inMemory(batch, ByteBuffer.wrap(bytes)));
        }
        group.wakeApplier();
    }

    private void onState(RemoteState state, @Nullable ByteBuffer response) {
        isRequesting = false;
        nextAt = group.clock.nanoTime();
        if (!state.equals(receiving) || response == null || !state.add(response)) {
            stopReceiving();
            nextAt += OUTDATED_NANOS / 10;
            return;
        }
        servedAt = nextAt;
        if (state.isComplete()) {
            receiving = null;
            group.proposals.forwarder().onSnapshotInstalled();
            received.set(state);
            group.wakeApplier();
        }
    }

    private void stopReceiving() {
        if (receiving != null) {
            receiving.release();
            receiving = null;
        }
    }

    /// Returns a state to load, or null. Call [#onLoaded] afterwards. Apply thread only.
    @Nullable RemoteState received() {
        return received.get();
    }

    void onLoaded(RemoteState state) {
        received.set(null);
        state.release();
    }

    /// Returns the received batch that contains `offset`, or null. Any thread.
    @Nullable BatchRef batchContaining(long offset) {
        Map.Entry<Long, BatchRef> found = batches.ceilingEntry(offset);
        return found == null || found.getValue().baseOffset > offset ? null : found.getValue();
    }

    /// Any thread.
    boolean hasInput() {
        return !batches.isEmpty() || received.get() != null;
    }

    /// Drops the batches that end before `offset`. Any thread.
    void releaseBefore(long offset) {
        batches.headMap(offset).clear();
    }
}
