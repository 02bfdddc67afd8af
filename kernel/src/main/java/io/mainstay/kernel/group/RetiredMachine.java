package io.mainstay.kernel.group;

import io.mainstay.common.StoredInput;

import java.nio.ByteBuffer;

/// A no-op placeholder for a state machine that has moved out of a raft group. It ignores the
/// commands and snapshot sections that remain for it.
public final class RetiredMachine implements StateMachine<Boolean, Boolean> {

    private final MachineId id;

    public RetiredMachine(MachineId id) {
        this.id = id;
    }

    @Override
    public MachineId id() {
        return id;
    }

    @Override
    public Boolean decode(int version, ByteBuffer command) {
        return false;
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, Boolean command) {
        return Applied.of(false);
    }

    @Override
    public void publish(long appliedOffset) {
        // There is no view.
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        // There is no state.
    }

    @Override
    public void restore(int version, StoredInput section) {
        // The state was migrated to another group.
    }

    @Override
    public int snapshotVersion() {
        return 1;
    }

    @Override
    public long digest() {
        return 0;
    }
}
