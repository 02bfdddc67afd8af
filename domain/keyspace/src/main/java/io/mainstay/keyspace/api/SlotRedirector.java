package io.mainstay.keyspace.api;

import org.jspecify.annotations.Nullable;

/// Selects the shards of a split namespace that a connection serves. Clients of Redis Cluster expect
/// each master to serve its own. A shard is given by the raft id of its leader.
public interface SlotRedirector {
    /// Serves the whole namespace.
    SlotRedirector NONE =
            new SlotRedirector() {
                @Override
                public @Nullable Reply redirection(int slot, int leader) {
                    return null;
                }

                @Override
                public boolean covers(int leader, boolean isWrite) {
                    return true;
                }
            };

    /// Returns the `MOVED` error for a command on the slot, or null to serve it.
    @Nullable Reply redirection(int slot, int leader);

    /// Whether commands without keys, such as `SCAN` and `FLUSHDB`, include the shard.
    boolean covers(int leader, boolean isWrite);
}
