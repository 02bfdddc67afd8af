package io.mainstay.kernel.group;

import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;

/// The point at which a proposal is acknowledged. Raft's own messages follow the
/// [io.mainstay.kernel.group.transport.HoldRules] at every level. `docs/concepts/durability.md`
/// lists the failures that each level survives.
public enum Durability implements NumberedEnum {
    /// Committed on a synced majority and applied. The proposer gets the state machine's replies.
    QUORUM_FSYNC(0),
    /// Reserved: the peer format of 0.2.0 has this number, but no release proposes with it.
    QUORUM_MEMORY(1),
    /// Reserved, like [#QUORUM_MEMORY].
    LEADER_FSYNC(2),
    /// Appended by the leader, written to its page cache and applied. This requires a sole voter,
    /// where the entry waits only for earlier entries of other levels. With more voters it equals
    /// [#QUORUM_FSYNC]. Meant for data that may be lost with the page cache: the change and its
    /// outcome are visible before they are on disk.
    LEADER_MEMORY(3);

    /// The time after which the sync of a [#LEADER_MEMORY] entry starts at the latest.
    public static final long MAX_SYNC_DELAY_MS = 100;

    private final int number;

    Durability(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Whether an entry of this level waits for a sync of the journal before it is applied.
    public boolean requiresSyncBeforeApply() {
        return this != LEADER_MEMORY;
    }

    /// Returns this level, which must not be a reserved one.
    Durability requireSupported() {
        Check.that(
                this == QUORUM_FSYNC || this == LEADER_MEMORY,
                "durability %s is not supported",
                this);
        return this;
    }
}
