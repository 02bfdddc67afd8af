package io.mainstay.server.controller;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.kernel.group.sealing.SegmentMaintenance;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.timer.RetentionClock;

import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Applies an operator's decisions about a gap in time and about corrupt messages.
public final class FaultConfirmations implements ClusterAdmin.Confirmations {
    private static final RpcMethod<Integer, Boolean> ACCEPT_DAMAGE =
            new RpcMethod<>(
                    RpcMethod.Numbers.ACCEPT_DAMAGE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.INT,
                    FieldCodec.FLAG);

    private final PeerRpc rpc;
    private final RetentionClock retention;

    public FaultConfirmations(PeerRpc rpc, SegmentMaintenance segments, RetentionClock retention) {
        this.rpc = rpc;
        this.retention = retention;
        rpc.serve(ACCEPT_DAMAGE, (_, group, done) -> done.accept(segments.acceptDamage(group)));
    }

    @Override
    public CompletionStage<?> confirmTime() {
        // The other nodes adopt the latest retention time.
        return retention.confirmGap()
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(
                        new IllegalStateException("There is no gap in time to confirm."));
    }

    @Override
    public CompletionStage<?> acceptDamage(int group) {
        CompletableFuture<Boolean> accepted = new CompletableFuture<>();
        rpc.callAll(
                ACCEPT_DAMAGE,
                group,
                responses -> {
                    if (responses.byNode().containsValue(true)) {
                        accepted.complete(true);
                    } else {
                        accepted.completeExceptionally(
                                new NoSuchElementException(
                                        "No reachable node has a replica of raft group "
                                                + group
                                                + "."));
                    }
                });
        return accepted;
    }
}
