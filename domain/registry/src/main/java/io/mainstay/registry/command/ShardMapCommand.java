package io.mainstay.registry.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/// A step of the one slot move that the cluster makes at a time, in the log of `meta`.
@Encoded
@Since(FormatLevel.V0_4)
public sealed interface ShardMapCommand {
    FieldCodec<ShardMapCommand> CODEC = FieldCodec.of(ShardMapCommand.class);

    /// @param id higher than that of every earlier move
    /// @param source null if the slots' state is lost, or is in the target already
    record SlotMove(long id, @Nullable Integer source, int target, Set<Integer> slots) {}

    /// Takes effect if the last move had the id `previous`, and has ended.
    ///
    /// @param isCommitted whether there is nothing to copy
    @Tag(1)
    record Begin(long previous, SlotMove move, boolean isCommitted) implements ShardMapCommand {}

    /// Makes the target the slots' owner, or cancels the move. The first decision wins.
    @Tag(2)
    record Decide(long move, boolean commits) implements ShardMapCommand {}

    @Tag(3)
    record End(long move) implements ShardMapCommand {}
}
