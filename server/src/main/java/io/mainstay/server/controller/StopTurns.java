package io.mainstay.server.controller;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcResponses;
import io.mainstay.server.health.ClusterStatusSnapshot;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Lets nodes that are asked to stop together do so one at a time. A node announces its turn before
/// it asks the others for theirs, so of two nodes at least one sees the other. Both may withdraw.
///
/// A turn lasts until the node has stopped. No other is granted while a node is starting, either.
/// Only a shutdown signal takes a turn ([StopTurnWaiter]), so no client can delay the others.
public final class StopTurns {

    /// The state of a node, as far as it affects the turns of the others.
    enum Phase implements NumberedEnum {
        /// It has not been ready yet.
        STARTING(1),
        RUNNING(2),
        /// It is checking whether another node has the turn.
        ASKING(3),
        /// It has the turn.
        STOPPING(4);

        private final int number;

        Phase(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    private static final RpcMethod<Boolean, Phase> IS_STOPPING =
            new RpcMethod<>(
                    RpcMethod.Numbers.IS_STOPPING,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.FLAG,
                    FieldCodec.ofFields(
                            (out, phase) -> out.number(phase.number()),
                            in -> NumberedEnum.of(Phase.class, in.number())));

    private final PeerRpc rpc;
    private final Supplier<CompletableFuture<ClusterStatusSnapshot>> status;
    private final FeatureGate features;
    private final BooleanSupplier isReady;

    /// Stays set, so that a node that later cannot serve does not keep the others from stopping.
    private volatile boolean hasBeenReady;

    private volatile Phase phase = Phase.RUNNING;

    /// @param isReady whether this node serves clients
    public StopTurns(
            PeerRpc rpc,
            Supplier<CompletableFuture<ClusterStatusSnapshot>> status,
            FeatureGate features,
            BooleanSupplier isReady) {
        this.rpc = rpc;
        this.status = status;
        this.features = features;
        this.isReady = isReady;
        rpc.serve(IS_STOPPING, (_, _, done) -> done.accept(reportedPhase()));
    }

    /// Records whether this node has become ready.
    public void tick() {
        if (!hasBeenReady && isReady.getAsBoolean()) {
            hasBeenReady = true;
        }
    }

    private Phase reportedPhase() {
        Phase current = phase;
        return current == Phase.RUNNING && !hasBeenReady ? Phase.STARTING : current;
    }

    /// Completes with whether this node may stop now. If so, it must. Calls must not overlap.
    CompletableFuture<Boolean> tryTake() {
        // A node that cannot be spared announces nothing, so that it delays no other.
        return status.get()
                .thenCompose(
                        now ->
                                now.canStop(rpc.transport().self())
                                        ? announce()
                                        : CompletableFuture.completedFuture(needsNoTurn(now)));
    }

    /// A node that is partitioned from most others cannot get a turn. It is not ready either, and
    /// the others may be waiting for its replacement.
    private boolean needsNoTurn(ClusterStatusSnapshot now) {
        int nodes = now.names().size();
        return nodes == 1 || (2 * now.reports().size() <= nodes && !isReady.getAsBoolean());
    }

    /// Completes with the phase of each node that is running.
    CompletableFuture<Map<Integer, Phase>> phases(ClusterStatusSnapshot now) {
        CompletableFuture<Map<Integer, Phase>> all = new CompletableFuture<>();
        rpc.callAll(IS_STOPPING, true, responses -> all.complete(withSilentNodes(responses, now)));
        return all;
    }

    /// A node that has reported and then does not respond is early in its start, or has used its turn.
    private Map<Integer, Phase> withSilentNodes(
            RpcResponses<Phase> responses, ClusterStatusSnapshot now) {
        Map<Integer, Phase> phases = new TreeMap<>(responses.byNode());
        if (features.isEnabled(Feature.STOP_TURNS)) {
            responses.unresponsive().stream()
                    .filter(now.reports()::containsKey)
                    .forEach(node -> phases.put(node, Phase.STARTING));
        }
        return phases;
    }

    private CompletableFuture<Boolean> announce() {
        phase = Phase.ASKING;
        return status.get()
                .thenCompose(now -> phases(now).thenApply(phases -> isTurn(now, phases)))
                .whenComplete(
                        (isTurn, _) ->
                                phase =
                                        Boolean.TRUE.equals(isTurn)
                                                ? Phase.STOPPING
                                                : Phase.RUNNING);
    }

    private boolean isTurn(ClusterStatusSnapshot now, Map<Integer, Phase> phases) {
        int self = rpc.transport().self();
        return now.canStop(self)
                && phases.entrySet().stream()
                        .allMatch(
                                node -> node.getKey() == self || node.getValue() == Phase.RUNNING);
    }
}
