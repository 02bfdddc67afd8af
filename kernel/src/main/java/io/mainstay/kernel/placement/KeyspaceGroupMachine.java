package io.mainstay.kernel.placement;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;

import org.jspecify.annotations.Nullable;

/// Records in `meta` that the keyspace's raft group exists. The first seed wins, and the reply says
/// whether a seed was the first.
public final class KeyspaceGroupMachine extends SmallMachine<KeyspaceGroupSeed, Boolean> {
    private @Nullable KeyspaceGroupSeed seed;
    private volatile @Nullable KeyspaceGroupSeed view;

    public KeyspaceGroupMachine() {
        super(MachineId.KEYSPACE_GROUP, KeyspaceGroupSeed.CODEC);
    }

    /// Returns the published seed, or null if the group was never used. Any thread.
    public @Nullable KeyspaceGroupSeed view() {
        return view;
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, KeyspaceGroupSeed command) {
        boolean isFirst = seed == null;
        if (isFirst) {
            seed = command;
        }
        return Applied.of(isFirst);
    }

    @Override
    public void publish(long appliedOffset) {
        view = seed;
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        KeyspaceGroupSeed.CODEC.writeNullable(out, seed);
    }

    @Override
    protected void read(FieldReader in) {
        seed = KeyspaceGroupSeed.CODEC.readNullable(in);
    }
}
