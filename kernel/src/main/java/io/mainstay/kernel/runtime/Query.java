package io.mainstay.kernel.runtime;

import io.mainstay.common.codec.Codec;
import io.mainstay.kernel.group.MachineId;

import java.util.function.BiFunction;

/// A linearizable read of a state machine, which any replica of its raft group can serve. The
/// codecs are used only if that replica is on another node.
///
/// @param machine the state machine that it reads
/// @param number identifies the query among those of `machine`, the same in all releases
/// @param handler computes the response from the published views. Runs on the apply thread, so it
///     must be quick, unless it is declared as a [scan][ReplicatedService.Builder#scan]
/// @param <M> the state machine
/// @param <Q> the request type
/// @param <A> the response type
public record Query<M, Q, A>(
        MachineId machine,
        int number,
        Codec<Q> requestCodec,
        Codec<A> responseCodec,
        BiFunction<M, Q, A> handler) {}
