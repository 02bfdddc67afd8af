package io.mainstay.registry.state;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.registry.api.ServiceName;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The slots that one raft group holds, and its part in the latest slot move. Immutable.
///
/// ```
/// source   IDLE → EXPORTING ───────────→ IDLE
/// target   IDLE → IMPORTING → IMPORTED → IDLE
/// ```
/// A moving slot accepts no writes. It is readable while exporting or imported, with the same state
/// and revision in both groups.
///
/// @param writable without the moving slots
/// @param revisionBase is added to a raft offset, so that a service's revision grows across moves
/// @param move the highest id seen; commands of earlier moves are rejected
/// @param movingRevision the revision at which the moving slots were frozen
@Encoded
public record SlotOwnership(
        Set<Integer> writable,
        long revisionBase,
        long move,
        Phase phase,
        Set<Integer> moving,
        long movingRevision) {
    static final FieldCodec<SlotOwnership> CODEC = FieldCodec.of(SlotOwnership.class);

    /// The initial state of a services group, which accepts whatever is routed to it.
    public static final SlotOwnership ALL =
            idle(
                    IntStream.range(0, SlotMap.SLOTS)
                            .boxed()
                            .collect(Collectors.toUnmodifiableSet()),
                    0,
                    0);

    /// The initial state of a shard.
    public static final SlotOwnership NONE = idle(Set.of(), 0, 0);

    public enum Phase implements NumberedEnum {
        IDLE(0),
        EXPORTING(1),
        IMPORTING(2),
        IMPORTED(3);
        private final int number;

        Phase(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    private static SlotOwnership idle(Set<Integer> writable, long revisionBase, long move) {
        return new SlotOwnership(writable, revisionBase, move, Phase.IDLE, Set.of(), 0);
    }

    public static int slotOf(ServiceName name) {
        return SlotMap.slotOf(name.namespace(), name.service());
    }

    public boolean isReadable(int slot) {
        return writable.contains(slot) || (phase != Phase.IMPORTING && moving.contains(slot));
    }

    boolean isWritable(ServiceName name) {
        return writable.size() == SlotMap.SLOTS || writable.contains(slotOf(name));
    }

    long revisionOf(int slot, long offset) {
        return moving.contains(slot) ? movingRevision : offset + revisionBase;
    }

    boolean isAt(long id, Phase expected) {
        return move == id && phase == expected;
    }

    SlotOwnership entering(long id, Phase next, Set<Integer> slots, long revision) {
        Set<Integer> rest = new HashSet<>(writable);
        rest.removeAll(slots);
        return new SlotOwnership(rest, revisionBase, id, next, slots, revision);
    }

    SlotOwnership settled(long id, boolean keepsSlots, long offset) {
        if (!keepsSlots) {
            return idle(writable, revisionBase, id);
        }
        Set<Integer> all = new HashSet<>(writable);
        all.addAll(moving);
        return idle(all, Math.max(revisionBase, movingRevision + 1 - offset), id);
    }
}
