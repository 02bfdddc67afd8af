package io.mainstay.registry.balance;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/// Spreads streaming clients over the nodes. Each node reports its load to one coordinator, which
/// responds with that node's [ClientMoves]. Reports expire, so a new coordinator needs no state.
///
/// [#report] is confined to one thread.
public final class ClientBalancer {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final long REPORT_TTL_NANOS = 3 * INTERVAL.toNanos();

    /// A node takes part once it has been fit for this many rounds in a row.
    private static final int WARM_UP_ROUNDS = 3;

    private static final RpcMethod<WeightedLoad, ClientMoves> REPORT_WEIGHT =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_CLIENT_WEIGHT,
                    INTERVAL.toMillis(),
                    FieldCodec.of(WeightedLoad.class),
                    FieldCodec.of(ClientMoves.class));

    @Encoded
    @Since(FormatLevel.V0_4)
    record WeightedLoad(ClientLoad load, boolean handsOver) {}

    private record Report(ClientLoad load, long arrivedNanos) {}

    private final Clock clock;
    private final PeerRpc rpc;
    private final IntSupplier coordinator;
    private final BooleanSupplier handsOver;
    private final IntFunction<Optional<ClientLoad>> ownLoad;

    /// By raft id. Guarded by this.
    private final Map<Integer, Report> reports = new TreeMap<>();

    private long fitRounds;

    /// @param coordinator returns a raft id, or -1
    /// @param handsOver whether this node redirects all its clients, and takes none
    /// @param ownLoad describes this node with that many clients; empty while it is not fit to take part
    public ClientBalancer(
            Clock clock,
            PeerRpc rpc,
            IntSupplier coordinator,
            BooleanSupplier handsOver,
            IntFunction<Optional<ClientLoad>> ownLoad) {
        this.clock = clock;
        this.rpc = rpc;
        this.handsOver = handsOver;
        this.coordinator = coordinator;
        this.ownLoad = ownLoad;
        rpc.serve(REPORT_WEIGHT, (node, load, done) -> done.accept(onReport(node, load)));
    }

    /// Returns the weight of a client, given the number of its instances and subscriptions.
    public static int weightOf(int size) {
        return Math.max(1, size);
    }

    /// Returns the raft id of this node.
    public int self() {
        return rpc.transport().self();
    }

    /// Reports this node's clients. Call it every [#INTERVAL].
    ///
    /// @param redirect receives this node's load and its moves, if there are any, on any thread
    public void report(int clients, BiConsumer<ClientLoad, ClientMoves> redirect) {
        Optional<ClientLoad> own = ownLoad.apply(clients);
        fitRounds = own.isPresent() ? fitRounds + 1 : 0;
        if (fitRounds >= WARM_UP_ROUNDS) {
            ClientLoad load = own.orElseThrow();
            Consumer<Optional<ClientMoves>> done =
                    response ->
                            response.filter(moves -> moves.count() > 0)
                                    .ifPresent(moves -> redirect.accept(load, moves));
            rpc.call(
                    coordinator.getAsInt(),
                    REPORT_WEIGHT,
                    new WeightedLoad(load, handsOver.getAsBoolean()),
                    done);
        }
    }

    private synchronized ClientMoves onReport(int node, WeightedLoad own) {
        long now = clock.nanoTime();
        reports.compute(node, (_, _) -> own.handsOver() ? null : new Report(own.load(), now));
        reports.values().removeIf(report -> now - report.arrivedNanos() > REPORT_TTL_NANOS);
        List<ClientLoad> all = reports.values().stream().map(Report::load).toList();
        return own.handsOver()
                ? ClientMoves.handOver(own.load(), all)
                : ClientMoves.plan(own.load(), all);
    }
}
