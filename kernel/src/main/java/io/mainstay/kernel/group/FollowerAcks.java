package io.mainstay.kernel.group;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks how much of the leader's log each follower has synced, for writes that need more replicas
/// than a majority.
///
/// A follower's fetch acknowledges everything before its offset, and
/// [io.mainstay.kernel.group.transport.HoldRules] holds it back until that is synced. Written by
/// the driver; read by any thread.
public final class FollowerAcks {

    /// @param term the term of the follower's last entry
    private record Ack(int term, long endOffset) {}

    private final Map<Integer, Ack> acks = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    public void onFetch(int node, int lastTerm, long offset) {
        acks.put(node, new Ack(lastTerm, offset));
        listener.run();
    }

    /// Whether a follower has all entries before `endOffset`. Only a log that ends in the leader's
    /// term is known to be a prefix of the leader's.
    ///
    /// @param term the term in which this replica is the leader
    public boolean has(int node, int term, long endOffset) {
        Ack ack = acks.get(node);
        return ack != null && ack.term() == term && ack.endOffset() >= endOffset;
    }

    /// Sets the one listener, which runs on the driver after each fetch and must not block.
    public void listen(Runnable onAck) {
        listener = onAck;
    }
}
