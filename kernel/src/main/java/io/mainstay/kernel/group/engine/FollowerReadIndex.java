package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.engine.ReadIndex.Read;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.apache.kafka.raft.KafkaRaftClient;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Linearizable reads on a follower: it requests a [ReadIndex] from the leader, and serves the read
/// once it has applied that much.
///
/// One request is in flight at a time and serves all reads that arrived before it. Confined to the
/// driver thread.
final class FollowerReadIndex {

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LocalGroup group;
    private final KafkaRaftClient<?> client;
    private final RaftOutbox outbox;
    private final long incarnation;
    private List<Read> inFlight = new ArrayList<>();
    private int requestId;
    private long requestedAt;

    FollowerReadIndex(
            LocalGroup group, KafkaRaftClient<?> client, RaftOutbox outbox, long incarnation) {
        this.client = client;
        this.group = group;
        this.outbox = outbox;
        this.incarnation = incarnation;
    }

    /// Whether no request is in flight.
    boolean isEmpty() {
        return inFlight.isEmpty();
    }

    /// Sends a request for the waiting reads, or retries the one in flight; returns the nanoseconds
    /// until the next call is due.
    long tick(List<Read> waiting) {
        long now = group.clock.nanoTime();
        if (inFlight.isEmpty()) {
            if (waiting.isEmpty()) {
                return Long.MAX_VALUE;
            }
            inFlight = new ArrayList<>(waiting);
            waiting.clear();
            requestId++;
            sendRequest(now);
        } else if (now - requestedAt >= RETRY_NANOS) {
            sendRequest(now);
        }
        return RETRY_NANOS;
    }

    private void sendRequest(long now) {
        requestedAt = now;
        int leader = group.leader;
        if (leader >= 0 && leader != group.nodeId) {
            // An observer may have replaced a voter of this node, whose votes it does not know.
            var known = client.leaderAndEpoch();
            int term =
                    known.isLeader(leader) && EngineAccess.quorum(client).isVoter()
                            ? known.epoch()
                            : -1;
            outbox.sendRequest(
                    leader,
                    RaftFrame.readIndexRequest(group.id, requestId, incarnation, term),
                    0,
                    () -> {});
        }
    }

    /// Removes and returns the in-flight reads. The caller must complete them.
    List<Read> removeAll() {
        List<Read> all = inFlight;
        inFlight = new ArrayList<>();
        return all;
    }

    void removeExpired(Predicate<Read> expired) {
        inFlight.removeIf(expired);
    }

    /// Handles the leader's response, which has the read index.
    void onResponse(RaftFrame response) {
        if (response.incarnation() != incarnation
                || response.correlationId() != requestId
                || inFlight.isEmpty()) {
            return;
        }
        long index = response.body().getLong();
        for (Read read : removeAll()) {
            read.serveAt(group, index);
        }
    }
}
