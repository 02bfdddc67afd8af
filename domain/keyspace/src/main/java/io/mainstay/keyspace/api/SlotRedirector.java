package io.mainstay.keyspace.api;

import org.jspecify.annotations.Nullable;

/// Selects the shards of a split namespace that a connection serves. Clients of Redis Cluster expect
/// each master to serve its own.
public interface SlotRedirector {
    /// Serves the whole namespace.
    SlotRedirector NONE =
            new SlotRedirector() {
                @Override
                public @Nullable Reply redirection(String namespace, int slot, int leader) {
                    return null;
                }

                @Override
                public SlotSet coveredSlots(String namespace, boolean mayOverlap) {
                    return SlotSet.ALL;
                }
            };

    /// Returns the `MOVED` error for a command on the slot, or null to serve it.
    ///
    /// @param leader the raft id of the shard's leader, or -1
    @Nullable Reply redirection(String namespace, int slot, int leader);

    /// Returns the slots for commands without keys, such as `SCAN` and `FLUSHDB`; none to reject them.
    ///
    /// @param mayOverlap whether the result stays valid if several nodes cover a slot
    SlotSet coveredSlots(String namespace, boolean mayOverlap);
}
