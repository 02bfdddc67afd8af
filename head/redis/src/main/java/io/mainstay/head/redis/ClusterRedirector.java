package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SlotRedirector;

import org.jspecify.annotations.Nullable;

/// Sends the client of a split namespace to the [master][SlotMasters] of each slot. Confined to the event loop.
final class ClusterRedirector implements SlotRedirector {
    private final RedisConnection connection;

    /// Set by `READONLY`, after which this node serves every slot.
    boolean servesAllSlots;

    ClusterRedirector(RedisConnection connection) {
        this.connection = connection;
    }

    private int self() {
        return connection.head().topology().self();
    }

    private Listener masterFor(int leader) {
        return SlotMasters.masterFor(RedisTopology.of(connection).nodes(), leader);
    }

    @Override
    public @Nullable Reply redirection(int slot, int leader) {
        if (leader == self() || leader < 0 || servesAllSlots || !connection.channel().isActive()) {
            return null;
        }
        Listener master = masterFor(leader);
        return master.node() == self()
                ? null
                : new Reply.Failure(
                        "MOVED %d %s:%d"
                                .formatted(
                                        slot,
                                        master.address().getHostString(),
                                        master.address().getPort()));
    }

    /// A replica reads the keys of its master.
    @Override
    public boolean covers(int leader, boolean isWrite) {
        int master = masterFor(leader).node();
        return master == self()
                || (!isWrite
                        && connection.login().isLoggedIn()
                        && SlotMasters.of(connection).masterOf(self()) instanceof Listener own
                        && own.node() == master);
    }
}
