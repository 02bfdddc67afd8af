package io.mainstay.gateway.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.filter.LocalRateLimiter.Decision;
import io.mainstay.gateway.filter.LocalRateLimiter.Usage;
import io.mainstay.gateway.filter.RateLimit;
import io.mainstay.gateway.filter.SharedRateLimiter;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/// Counts requests in the memory of the leader of `meta`. Nothing is written to a log.
///
/// Another node has one call in flight, for all requests that waited when it began. It remembers
/// each key's usage from the response, and sends it with the key's next request. So it rejects a
/// flood without a call. The [UsageReplicator] lets a new leader take over the counts, and a node without
/// one continue from them. Thread-safe.
final class ClusterRateLimiter implements SharedRateLimiter {

    private static final long TIMEOUT_MS = 1_000;
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);

    /// Keeps a call within [PeerRpc#MAX_BYTES].
    static final int MAX_BATCH = 2_000;

    @Encoded
    record Request(String key, RateLimit limit, Usage known) {}

    @Encoded
    record Response(Decision decision, Usage usage) {}

    private static final RpcMethod<List<Request>, List<Response>> TAKE =
            new RpcMethod<>(
                    RpcMethod.Numbers.GATEWAY_RATE_LIMITS,
                    TIMEOUT_MS,
                    FieldCodec.of(Request.class).list(),
                    FieldCodec.of(Response.class).list());

    private record Waiter(String key, RateLimit limit, CompletableFuture<Outcome> outcome) {}

    private final LocalRateLimiter counts;
    private final UsageReplicator replicator;
    private final PeerRpc rpc;
    private final IntSupplier leader;
    private final FeatureGate features;
    private final Clock clock;

    /// At most one for each request that the gateway is serving. Guarded by this object, like
    /// `isCalling`.
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();

    private boolean isCalling;

    /// @param leader returns the node that leads `meta`, or -1
    ClusterRateLimiter(PeerRpc rpc, IntSupplier leader, FeatureGate features, Clock clock) {
        this.counts = new LocalRateLimiter(clock);
        this.replicator = new UsageReplicator(counts, rpc);
        this.rpc = rpc;
        this.leader = leader;
        this.features = features;
        this.clock = clock;
        rpc.serve(
                TAKE,
                (_, requests, done) -> done.accept(requests.stream().map(this::count).toList()));
    }

    /// Call every [UsageReplicator#INTERVAL], from one thread.
    void tick() {
        if (features.isEnabled(Feature.SHARED_RATE_LIMITS)) {
            replicator.tick();
        }
    }

    private Decision countHere(String key, RateLimit limit) {
        Decision decision = counts.take(key, limit);
        if (decision.allowed() && features.isEnabled(Feature.SHARED_RATE_LIMITS)) {
            replicator.onCounted(key, limit);
        }
        return decision;
    }

    private Response count(Request request) {
        counts.merge(request.key, request.limit, request.known, TIMEOUT_NANOS);
        Decision decision = countHere(request.key, request.limit);
        return new Response(decision, counts.usage(request.key, request.limit));
    }

    @Override
    public CompletableFuture<Outcome> take(String key, RateLimit limit) {
        int node = leader.getAsInt();
        if (node == rpc.transport().self()) {
            return CompletableFuture.completedFuture(new Outcome(countHere(key, limit), false));
        }
        if (node < 0) {
            return CompletableFuture.completedFuture(decideAlone(key, limit));
        }
        Decision known = counts.peek(key, limit);
        if (!known.allowed()) {
            return CompletableFuture.completedFuture(new Outcome(known, false));
        }
        Waiter waiter =
                new Waiter(LocalRateLimiter.shortKey(key), limit, new CompletableFuture<>());
        boolean starts;
        synchronized (this) {
            waiting.add(waiter);
            starts = !isCalling;
            isCalling = true;
        }
        if (starts) {
            callNext();
        }
        return waiter.outcome;
    }

    /// Until the upgrade is finalized, the leader may be a node that keeps no counts.
    private Outcome decideAlone(String key, RateLimit limit) {
        return new Outcome(countHere(key, limit), features.isEnabled(Feature.SHARED_RATE_LIMITS));
    }

    private synchronized List<Waiter> takeWaiting(int max) {
        List<Waiter> batch = new ArrayList<>();
        while (batch.size() < max && !waiting.isEmpty()) {
            batch.add(waiting.remove());
        }
        return batch;
    }

    private void callNext() {
        List<Waiter> batch;
        synchronized (this) {
            batch = takeWaiting(MAX_BATCH);
            isCalling = !batch.isEmpty();
        }
        if (batch.isEmpty()) {
            return;
        }
        long sentAt = clock.nanoTime();
        rpc.call(
                leader.getAsInt(),
                TAKE,
                batch.stream()
                        .map(
                                each ->
                                        new Request(
                                                each.key,
                                                each.limit,
                                                counts.usage(each.key, each.limit)))
                        .toList(),
                responses -> onResponses(batch, responses, clock.nanoTime() - sentAt),
                _ -> onFailure(batch));
    }

    private void onResponses(List<Waiter> batch, List<Response> responses, long ageNanos) {
        for (int i = 0; i < batch.size(); i++) {
            Waiter waiter = batch.get(i);
            counts.merge(waiter.key, waiter.limit, responses.get(i).usage, ageNanos);
            waiter.outcome.complete(new Outcome(responses.get(i).decision, false));
        }
        callNext();
    }

    /// Also decides the requests that have arrived meanwhile, so that none waits for two timeouts.
    private void onFailure(List<Waiter> batch) {
        List<Waiter> all = new ArrayList<>(batch);
        synchronized (this) {
            all.addAll(takeWaiting(Integer.MAX_VALUE));
            isCalling = false;
        }
        all.forEach(waiter -> waiter.outcome.complete(decideAlone(waiter.key, waiter.limit)));
    }
}
