package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.transport.HeldFetch;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.RaftOutbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Sends one heartbeat to each node for all of a shard's idle groups that this node follows there,
/// and handles those of other nodes. See [HeldFetchTracker].
///
/// Each fetch is confirmed by the driver of its own group, so a stalled shard or a fenced group
/// fails over while its node's other groups stay. Confined to the driver thread.
final class SharedHeartbeats {
    private final List<GroupRunner> hosted;
    private final RaftOutbox outbox;
    private final long intervalNanos;
    private final Map<Integer, List<HeldFetch>> confirmations = new TreeMap<>();
    private long dueAt;

    SharedHeartbeats(
            List<GroupRunner> hosted, RaftOutbox outbox, EngineTimeouts timeouts, long now) {
        this.hosted = hosted;
        this.outbox = outbox;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(timeouts.fetchMaxWaitMs());
        this.dueAt = now;
    }

    /// Sends the confirmations, and the heartbeats if they are due; returns the nanoseconds until the next ones.
    long tick(long now) {
        if (!confirmations.isEmpty()) {
            confirmations.forEach((node, fetches) -> sendConfirmations(node, fetches, 0));
            confirmations.clear();
        }
        if (now - dueAt >= 0) {
            // All shards use the same instants, at which the node's periodic tasks wake too.
            dueAt = now + intervalNanos - Math.floorMod(now, intervalNanos);
            Map<Integer, List<HeldFetch>> byLeader = new TreeMap<>();
            for (GroupRunner runner : hosted) {
                if (runner.engine().heldFetch() instanceof HeldFetchTracker.Sent sent) {
                    byLeader.computeIfAbsent(sent.leader().id(), _ -> new ArrayList<>())
                            .add(sent.id());
                }
            }
            byLeader.forEach(
                    (node, fetches) ->
                            outbox.sendRequest(
                                    node,
                                    RaftFrame.heartbeat(RaftFrame.HEARTBEAT_REQUEST, fetches),
                                    0,
                                    () -> {}));
        }
        return dueAt - now;
    }

    /// Handles the part of a request or response that concerns this shard.
    void onHeartbeat(int node, boolean isRequest, List<HeldFetch> fetches, HostedGroups groups) {
        for (HeldFetch fetch : fetches) {
            if (groups.find(fetch.group()) instanceof GroupRunner runner) {
                runner.engine().onHeartbeat(node, isRequest, fetch, intervalNanos);
            }
        }
    }

    /// @param syncPosition 0 if it is reached. Otherwise the confirmation gets its own frame, and delays no other
    void confirm(int node, HeldFetch fetch, long syncPosition) {
        if (syncPosition > 0) {
            sendConfirmations(node, List.of(fetch), syncPosition);
        } else {
            confirmations.computeIfAbsent(node, _ -> new ArrayList<>()).add(fetch);
        }
    }

    private void sendConfirmations(int node, List<HeldFetch> fetches, long syncPosition) {
        outbox.sendResponse(
                node, RaftFrame.heartbeat(RaftFrame.HEARTBEAT_RESPONSE, fetches), syncPosition);
    }
}
