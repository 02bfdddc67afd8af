package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SlotRedirector;
import io.mainstay.keyspace.api.SlotSet;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/// Sends the client of a split namespace to the [master][SlotMasters] of each slot. Confined to the event loop.
final class ClusterRedirector implements SlotRedirector {
    private static final long OWN_SLOTS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RedisConnection connection;

    /// The slots of which this node was recently the master. It can serve any slot, so they may be stale.
    private SlotSet ownSlots = SlotSet.EMPTY;

    private long ownSlotsAt;

    /// Set by `READONLY`, after which this node serves every slot.
    boolean servesAllSlots;

    ClusterRedirector(RedisConnection connection) {
        this.connection = connection;
    }

    private int self() {
        return connection.head().topology().self();
    }

    @Override
    public @Nullable Reply redirection(String namespace, int slot, int leader) {
        if (leader == self() || leader < 0 || servesAllSlots || !connection.channel().isActive()) {
            return null;
        }
        long now = connection.head().clock().nanoTime();
        if (now - ownSlotsAt < OWN_SLOTS_NANOS && ownSlots.contains(slot)) {
            return null;
        }
        SlotMasters masters = SlotMasters.ofSplit(connection, namespace);
        ownSlots = masters.slotsOf(self());
        ownSlotsAt = now;
        Listener master = masters.masterOfSlot(slot);
        return master.node() == self()
                ? null
                : new Reply.Failure(
                        "MOVED %d %s:%d"
                                .formatted(
                                        slot,
                                        master.address().getHostString(),
                                        master.address().getPort()));
    }

    /// A replica covers all slots or none, because it cannot know which master the client takes it for.
    @Override
    public SlotSet coveredSlots(String namespace, boolean mayOverlap) {
        SlotSet own = SlotMasters.ofSplit(connection, namespace).slotsOf(self());
        return own.isEmpty() && mayOverlap && servesAllSlots ? SlotSet.ALL : own;
    }
}
