package io.mainstay.kernel.placement;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Records in `meta` that the keyspace's raft group exists. The first seed wins, and the reply says
/// whether a seed was the first.
public final class KeyspaceGroupMachine extends SmallMachine<KeyspaceGroupSeed, Boolean> {
    private @Nullable KeyspaceGroupSeed seed;
    private volatile @Nullable KeyspaceGroupSeed view;

    /// Returns the published seed, or null if the group was never used. Any thread.
    public @Nullable KeyspaceGroupSeed view() {
        return view;
    }

    @Override
    public MachineId id() {
        return MachineId.KEYSPACE_GROUP;
    }

    @Override
    public KeyspaceGroupSeed decode(int version, ByteBuffer command) {
        FormatLevel.requireSupported(version);
        return KeyspaceGroupSeed.read(new FieldReader(command));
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
        out.flag(seed != null);
        if (seed != null) {
            seed.write(out);
        }
    }

    @Override
    protected void read(FieldReader in) {
        seed = in.flag() ? KeyspaceGroupSeed.read(in) : null;
    }
}
