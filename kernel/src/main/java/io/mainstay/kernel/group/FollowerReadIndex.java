package io.mainstay.kernel.group;

import io.mainstay.kernel.group.ReadIndex.Read;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Linearizable reads at a member that does not lead: it asks the leader for a [ReadIndex], and serves the read once it has applied as much.
///
/// One question is under way at a time and serves all reads that came before it. Driver thread only.
final class FollowerReadIndex {

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LocalGroup group;
    private final RaftOutbox outbox;
    private final long incarnation;
    private List<Read> inFlight = new ArrayList<>();
    private int requestId;
    private long requestedAt;

    FollowerReadIndex(LocalGroup group, RaftOutbox outbox, long incarnation) {
        this.group = group;
        this.outbox = outbox;
        this.incarnation = incarnation;
    }

    /// True if no question is under way.
    boolean isEmpty() {
        return inFlight.isEmpty();
    }

    /// Takes what waits, and does what is due; returns the nanoseconds until there is more.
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
            outbox.sendRequest(leader, RaftFrame.readIndexRequest(group.id, requestId, incarnation), 0, () -> {});
        }
    }

    /// The reads that are under way; they are nobody's from now on.
    List<Read> removeAll() {
        List<Read> all = inFlight;
        inFlight = new ArrayList<>();
        return all;
    }

    void removeExpired(Predicate<Read> expired) {
        inFlight.removeIf(expired);
    }

    /// The leader says how much has to be applied.
    void onResponse(RaftFrame response) {
        if (response.incarnation() != incarnation
                || response.correlationId() != requestId
                || inFlight.isEmpty()) {
            return;
        }
        long index = response.body().getLong();
        for (Read read : removeAll()) {
            group.whenApplied(
                    index - 1, read.ready(), reason -> read.failed().accept(unavailable(reason)));
        }
    }

    /// Another member asks this one, which leads as far as it knows.
    void onRequest(int node, RaftFrame frame) {
        int id = frame.correlationId();
        long from = frame.incarnation();
        Runnable ready =
                () -> {
                    long index = group.applied + 1;
                    group.runOnDriver(
                            () ->
                                    outbox.sendResponse(
                                            node, RaftFrame.readIndexResponse(group.id, id, from, index), 0));
                };
        if (group.leaderTerm >= 0) {
            group.readRequests.add(
                    new Read(
                            group.clock.nanoTime() + ReadIndex.TIMEOUT_NANOS, ready, failed -> {}));
        }
    }

    private static ProposalOutcome unavailable(String reason) {
        return new ProposalOutcome.Rejected(ProposalOutcome.Reason.UNAVAILABLE, reason);
    }
}
