package io.mainstay.kernel.tier;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

/// Identifies a partition or a queue within a raft group.
///
/// @param machine the [number][io.mainstay.kernel.group.MachineId#number] of its state machine
public record OwnerId(int machine, long id) implements Comparable<OwnerId> {

    @Override
    public int compareTo(OwnerId other) {
        return machine != other.machine
                ? Integer.compare(machine, other.machine)
                : Long.compare(id, other.id);
    }

    FieldWriter write(FieldWriter out) {
        return out.number(machine).number(id);
    }

    static OwnerId read(FieldReader in) {
        return new OwnerId((int) in.number(), in.number());
    }
}
