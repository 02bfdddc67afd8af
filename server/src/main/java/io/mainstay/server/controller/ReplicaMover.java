package io.mainstay.server.controller;

import io.mainstay.server.controller.ReplicaMovePlan.Move;
import io.mainstay.server.health.ClusterStatusSnapshot;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletionStage;

/// Moves data replicas between nodes. *Data replicas* are a node's replicas of the raft groups that
/// hold durable queues, topics and transactions.
///
/// Get the mover from [ReplicaMovers] for each operation: it changes when an upgrade is finalized.
interface ReplicaMover {

    /// A move that the operator has requested, and that has not finished.
    ///
    /// @param progress a message for the operator
    record RequestedMove(int from, String progress) {}

    /// Validates and plans a move.
    ///
    /// @param from a node's name or number, or empty to let the mover choose; likewise `to`
    /// @throws IllegalStateException with a user-facing message if the mover needs both or neither
    ReplicaMovePlan plan(ClusterStatusSnapshot now, String from, String to);

    /// Describes a planned move, one message per step.
    List<String> steps(ClusterStatusSnapshot now, Move move);

    /// Completes when the request for a planned move is stored.
    CompletionStage<?> start(Move move);

    /// Cancels the move off a node.
    ///
    /// @throws IllegalStateException with a user-facing message if there is none, or it is too late
    CompletionStage<?> cancel(ClusterStatusSnapshot now, int from);

    @Nullable RequestedMove requestedMove(ClusterStatusSnapshot now);

    /// Whether the mover plans no further change of replicas or leaders by itself.
    boolean isSettled(ClusterStatusSnapshot now);

    /// Whether this node can serve the clients of the [DataListeners] when it starts.
    boolean servesData();

    /// Does this node's part of the moves. May block. Call it periodically, from one thread.
    void tick();
}
