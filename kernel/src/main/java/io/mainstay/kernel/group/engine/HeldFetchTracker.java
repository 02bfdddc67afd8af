package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.transport.HeldFetch;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.ReplicaKey;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/// Tracks the [held fetches][RaftFrame#HELD_FETCH] of one replica: its own as a follower, and those of
/// its followers as the leader.
///
/// The leader holds such a fetch until there is new data, far beyond the engine's timeouts. Where it
/// would have sent an empty response, it *confirms* the fetch through [SharedHeartbeats]. A confirmation
/// has the effects of that response, but needs no further fetch: it restarts the timeouts, and carries
/// the high watermark. So it follows the same rules:
/// - the engine has found that the follower's log matches, and still leads the fetch's term;
/// - it waits for the same sync;
/// - the follower ignores it unless that fetch is still in flight.
///
/// Confined to the driver thread.
final class HeldFetchTracker {
    private static final int MAX_WAIT_MS = 60_000;

    /// The time without a heartbeat after which a fetch is abandoned.
    private static final int ABANDONED_MS = 2_000;

    /// With this high watermark in a fetch, the engine does not respond just to report a new one.
    static final long ANY_HIGH_WATERMARK = Long.MAX_VALUE;

    record Sent(HeldFetch id, Node leader, int term) {}

    private enum State {
        QUEUED,
        HELD,
        RESPONDED
    }

    private static final class Received {
        final HeldFetch id;
        final ReplicaKey replica;
        final FetchRequestData.FetchPartition position;
        State state = State.QUEUED;
        long renewedMs;

        /// The high watermark that the follower has, and the time from which it wants a higher one.
        long highWatermark;

        long notifyAt;

        Received(HeldFetch id, int node, FetchRequestData.FetchPartition position) {
            this.id = id;
            this.replica = ReplicaKey.of(node, position.replicaDirectoryId());
            this.position = position;
        }
    }

    private final LocalGroup group;
    private final JournalStateStore store;
    private final EngineClock time;
    private final Map<Integer, Received> received = new TreeMap<>();
    private @Nullable Sent sent;

    HeldFetchTracker(LocalGroup group, JournalStateStore store, EngineClock time) {
        this.group = group;
        this.store = store;
        this.time = time;
    }

    /// Returns this follower's held fetch, or null if none is in flight.
    @Nullable Sent sent() {
        return sent != null && sent.term == group.term ? sent : null;
    }

    /// Returns the kind of frame for a request. A replica that is starting, or drops entries, needs real responses.
    byte onSending(int node, RaftRequest.Outbound request, long incarnation) {
        onRequestEnded(node);
        if (request.data() instanceof FetchRequestData fetch
                && node == group.leader
                && request.destination().id() == node
                && group.log.hasLeaderHighWatermark()
                && !group.remoteTail.isActive()
                && !group.logSkipper.isActive()) {
            sent =
                    new Sent(
                            new HeldFetch(group.id, request.correlationId(), incarnation, -1),
                            request.destination(),
                            positionOf(fetch).currentLeaderEpoch());
            return RaftFrame.HELD_FETCH;
        }
        return RaftFrame.REQUEST;
    }

    /// Called when the request to `node` has a response, has failed, or is no longer worth waiting for.
    void onRequestEnded(int node) {
        if (sent != null && sent.leader.id() == node) {
            sent = null;
        }
    }

    /// Returns false if this follower no longer waits for that fetch.
    boolean onConfirmed(KafkaRaftClient<?> client, int node, HeldFetch fetch) {
        return sent != null
                && sent.leader.id() == node
                && sent.id.isSameAs(fetch)
                && EngineRenewals.renewFetch(
                        client, sent.leader, sent.term, fetch, time.milliseconds());
    }

    /// Called with every fetch, before the engine gets it.
    void onFetch(int node, RaftFrame frame, FetchRequestData fetch) {
        var position = positionOf(fetch);
        recordProgress(node, position);
        if (frame.kind() != RaftFrame.HELD_FETCH) {
            return;
        }
        // A duplicate must not be confirmed: the original's response, with a lower high watermark,
        // may follow.
        Received last = received.get(node);
        if (last == null
                || last.id.incarnation() != frame.incarnation()
                || frame.correlationId() - last.id.correlationId() > 0) {
            Received next = new Received(idOf(frame), node, position);
            boolean acceptsDelay = position.highWatermark() == ANY_HIGH_WATERMARK;
            long now = group.clock.nanoTime();
            next.highWatermark = acceptsDelay ? -1 : position.highWatermark();
            next.notifyAt =
                    acceptsDelay ? FetchExpirationService.deadline(now, fetch.maxWaitMs()) : now;
            next.renewedMs = time.milliseconds();
            received.put(node, next);
        }
        position.setHighWatermark(ANY_HIGH_WATERMARK);
        fetch.setMaxWaitMs(MAX_WAIT_MS);
    }

    void onResponded(int node, RaftFrame request) {
        Received fetch = received.get(node);
        if (fetch != null && fetch.id.isSameAs(idOf(request))) {
            fetch.state = State.RESPONDED;
        }
    }

    /// Whether a fetch should expire, because the next append would count its follower as alive.
    boolean hasAbandonedFetch() {
        for (Received fetch : received.values()) {
            if (fetch.state == State.HELD && time.milliseconds() - fetch.renewedMs > ABANDONED_MS) {
                return true;
            }
        }
        return false;
    }

    /// Ends the delay of a follower's commit notification, because a read waits for it.
    void notifyPromptly(int node) {
        if (received.get(node) instanceof Received fetch) {
            fetch.notifyAt = group.clock.nanoTime();
        }
    }

    /// Sends the commit notifications that are due, and returns the nanoseconds until the next one. Call
    /// it only when the engine has handled all its messages.
    long tick(KafkaRaftClient<?> client) {
        long wait = Long.MAX_VALUE;
        for (Received fetch : received.values()) {
            if (fetch.state == State.QUEUED) {
                fetch.state = State.HELD;
            }
            if (fetch.state == State.HELD && fetch.highWatermark < group.log.committedEnd()) {
                long remaining = fetch.notifyAt - group.clock.nanoTime();
                if (remaining > 0) {
                    wait = Math.min(wait, remaining);
                } else {
                    confirm(client, fetch);
                }
            }
        }
        return wait;
    }

    /// Counts a fetch as repeated, and confirms it. Returns false unless this replica is the leader and holds it.
    boolean onHeartbeat(KafkaRaftClient<?> client, int node, HeldFetch id) {
        Received fetch = received.get(node);
        if (fetch == null
                || fetch.state != State.HELD
                || !fetch.id.isSameAs(id)
                || !confirm(client, fetch)) {
            return false;
        }
        fetch.renewedMs = time.milliseconds();
        EngineRenewals.renewFollower(client, fetch.replica, fetch.renewedMs);
        recordProgress(node, fetch.position);
        return true;
    }

    private boolean confirm(KafkaRaftClient<?> client, Received fetch) {
        QuorumState quorum = EngineAccess.quorum(client);
        if (!quorum.isLeader() || quorum.epoch() != fetch.position.currentLeaderEpoch()) {
            fetch.state = State.RESPONDED;
            return false;
        }
        long highWatermark = client.highWatermark().orElse(-1);
        fetch.highWatermark = group.log.committedEnd();
        long position =
                group.rules.fetchResponseSyncPosition(
                        group.log.positionAfter(highWatermark - 1), store.writtenAt());
        group.scheduler.heartbeats.confirm(
                fetch.replica.id(),
                fetch.id.withHighWatermark(highWatermark),
                position > group.journal.synced() ? position : 0);
        return true;
    }

    private void recordProgress(int node, FetchRequestData.FetchPartition position) {
        group.acks.onFetch(node, position.lastFetchedEpoch(), position.fetchOffset());
        if (position.fetchOffset() >= Math.max(1, group.snapshotOffset)) {
            group.fetchedAt.put(node, group.clock.nanoTime());
        }
    }

    private static FetchRequestData.FetchPartition positionOf(FetchRequestData fetch) {
        return fetch.topics().get(0).partitions().get(0);
    }

    private static HeldFetch idOf(RaftFrame request) {
        return new HeldFetch(request.group(), request.correlationId(), request.incarnation(), -1);
    }
}
