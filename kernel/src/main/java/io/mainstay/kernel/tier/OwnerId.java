package io.mainstay.kernel.tier;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// Identifies a partition or a queue within a raft group.
///
/// @param machine the [number][io.mainstay.kernel.group.MachineId#number] of its state machine
@Encoded
public record OwnerId(int machine, long id) implements Comparable<OwnerId> {

    public static final FieldCodec<OwnerId> CODEC = FieldCodec.of(OwnerId.class);

    @Override
    public int compareTo(OwnerId other) {
        return machine != other.machine
                ? Integer.compare(machine, other.machine)
                : Long.compare(id, other.id);
    }
}
