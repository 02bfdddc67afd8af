package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamValue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Adds stream entries, and reads them with blocked consumers of one group that often disconnect.
/// No entry may be delivered twice, and no consumer may keep waiting while entries are undelivered.
/// Only a node that dies may lose a delivery.
final class CheckedConsumerGroup {
    private static final long MS = 1_000_000;

    private final List<Object> received = new ArrayList<>();

    /// The most entries of the reads that are pending, closed or failed, by the run of their node.
    private final Map<KeyspaceNode, Integer> unanswered = new HashMap<>();

    private int mayBeLost;
    private boolean isDrained;

    void step(SimHost host, KeyspaceNode node, KeyspaceSession session) {
        session.execute(
                PlainCommands.arguments("XGROUP CREATE s g 0 MKSTREAM".split(" ")), _ -> {});
        if (host.random().nextBoolean()) {
            session.execute(PlainCommands.arguments("XADD s * f v".split(" ")), _ -> {});
            return;
        }
        host.every(
                200 * MS,
                () -> {
                    if (isDrained) {
                        session.close();
                    }
                });
        int count = 1 + host.random().nextInt(2);
        unanswered.merge(node, count, Integer::sum);
        session.execute(
                PlainCommands.arguments(
                        "XREADGROUP GROUP g c BLOCK %d COUNT %d STREAMS s >"
                                .formatted(300 * host.random().nextInt(2), count)
                                .split(" ")),
                reply -> {
                    if (!(reply instanceof Reply.Failure)) {
                        unanswered.merge(node, -count, Integer::sum);
                    }
                    if (PlainCommands.valueOf(reply) instanceof List<?> streams) {
                        List<?> stream = (List<?>) streams.getFirst();
                        received.addAll((List<?>) stream.getLast());
                    }
                });
        if (host.random().nextInt(3) == 0) {
            host.schedule(host.random().nextLong(20 * MS), session::close);
        }
    }

    void onDied(KeyspaceNode node) {
        mayBeLost += unanswered.getOrDefault(node, 0);
    }

    /// Returns the violation, or an empty string. Disconnects the consumers once the stream is
    /// drained, so any other that waits leaves a stale ticket.
    String check(KeyspaceState view) {
        if (new HashSet<>(received).size() < received.size()) {
            return "duplicate stream entries";
        }
        if (new DatabaseId("default", 0).liveEntry(view.keyspace(), Bytes.latin1("s"), 0)
                        instanceof KeyEntry entry
                && entry.value() instanceof StreamValue stream
                && stream.group(new Bytes(Bytes.latin1("g"))) instanceof StreamGroup group) {
            isDrained |= !stream.hasUndelivered(group);
            int delivered = stream.countThrough(group.lastDeliveredId()) - group.returned().size();
            if (delivered - received.size() > mayBeLost) {
                return "lost stream entries";
            }
        }
        return "";
    }
}
