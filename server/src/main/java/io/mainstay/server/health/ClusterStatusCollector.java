package io.mainstay.server.health;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.server.health.ClusterStatusSnapshot.Replica;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Collects the status reports of all nodes, and serves this node's report to the others.
///
/// Snapshots are built and returned on a worker thread. Responses arrive on the event loop for calls
/// between nodes, whose round trips decide whether this node counts as slow or overloaded. Work on
/// a snapshot there would make a node that is polled for the status lose its leaderships.
///
/// Thread-safe.
public final class ClusterStatusCollector {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private static final long RETRY_BACKOFF_MS = 100;

    /// The delay before a lagging replica is queried again. It doubles with each attempt.
    private static final long FIRST_RECHECK_MS = 50;

    /// The last such delay. A replica that is still behind after all attempts (3 s) counts as
    /// lagging.
    private static final long LAST_RECHECK_MS = 1_600;

    private final Supplier<Map<Integer, Set<Impairment>>> impairments;
    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final Clock clock;
    private final Executor worker;
    private final String name;
    private final Supplier<Map<Integer, DataGroup>> intent;

    /// @param name this node's configured name
    /// @param capacity this node's capacity for data replicas
    /// @param intent see [ClusterStatusSnapshot#intent]
    public ClusterStatusCollector(
            ClusterManager cluster,
            RaftGroups groups,
            Platform platform,
            String name,
            Supplier<NodeCapacity> capacity,
            Supplier<Map<Integer, Set<Impairment>>> impairments,
            Supplier<Map<Integer, DataGroup>> intent) {
        this.intent = intent;
        this.impairments = impairments;
        this.cluster = cluster;
        this.groups = groups;
        this.clock = platform.clock();
        this.worker = task -> platform.threads().startVirtual("cluster-status", task);
        this.name = name;
        cluster.calls()
                .serve(
                        CallKind.CLUSTER,
                        (node, request) ->
                                CompletableFuture.completedFuture(
                                        NodeReport.of(groups, clock.machineMs(), capacity.get())
                                                .write()));
    }

    /// Collects a snapshot. A node that does not respond within two seconds is missing from it.
    /// Takes a few seconds longer while a replica lags.
    public CompletableFuture<ClusterStatusSnapshot> collect() {
        return collectOnce()
                .thenCompose(
                        first -> {
                            Set<Replica> caughtUp = ConcurrentHashMap.newKeySet();
                            return recheck(first, first.lagging(), caughtUp, FIRST_RECHECK_MS)
                                    .thenApplyAsync(
                                            done ->
                                                    first.with(
                                                            Set.copyOf(caughtUp),
                                                            impairments.get()),
                                            worker);
                        });
    }

    /// Under load every follower is a few entries behind. It is in sync if it soon has what the
    /// leader had in `first`, however many entries or bytes that is.
    private CompletableFuture<Void> recheck(
            ClusterStatusSnapshot first,
            Set<Replica> lagging,
            Set<Replica> caughtUp,
            long delayMs) {
        if (caughtUp.containsAll(lagging) || delayMs > LAST_RECHECK_MS) {
            return CompletableFuture.completedFuture(null);
        }
        Executor later = CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS);
        List<CompletableFuture<?>> requests = new ArrayList<>();
        for (int node :
                lagging.stream()
                        .filter(each -> !caughtUp.contains(each))
                        .map(Replica::node)
                        .distinct()
                        .toList()) {
            requests.add(
                    CompletableFuture.supplyAsync(() -> requestReport(node), later)
                            .thenCompose(report -> report)
                            .thenAcceptAsync(
                                    report -> {
                                        for (RaftGroupReport group : first.groups().values()) {
                                            if (ClusterStatusSnapshot.hasApplied(
                                                    report.groups(), group)) {
                                                caughtUp.add(new Replica(node, group.id()));
                                            }
                                        }
                                    },
                                    worker));
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
                .thenCompose(all -> recheck(first, lagging, caughtUp, 2 * delayMs))
                .exceptionally(unreachable -> null);
    }

    /// Completes when a node responds, or after the timeout. Retries, because the link to a stalled
    /// node closes and fails its calls.
    public CompletableFuture<Void> awaitResponse(int node, Duration timeout) {
        return retryUntilSuccess(() -> requestReport(node), timeout, worker);
    }

    static CompletableFuture<Void> retryUntilSuccess(
            Supplier<CompletableFuture<?>> request, Duration timeout, Executor executor) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        attempt(
                request,
                CompletableFuture.delayedExecutor(
                        RETRY_BACKOFF_MS, TimeUnit.MILLISECONDS, executor),
                done);
        return done.completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void attempt(
            Supplier<CompletableFuture<?>> request, Executor later, CompletableFuture<Void> done) {
        var _ =
                request.get()
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure == null) {
                                        done.complete(null);
                                    } else if (!done.isDone()) {
                                        later.execute(() -> attempt(request, later, done));
                                    }
                                });
    }

    private CompletableFuture<NodeReport> requestReport(int node) {
        return cluster.calls()
                .call(node, CallKind.CLUSTER, ByteBuffer.allocate(0), REQUEST_TIMEOUT)
                .thenApply(NodeReport::read)
                .toCompletableFuture();
    }

    /// Like [#collect], but without rechecks: completes within two seconds, and a replica that is a
    /// single entry behind counts as lagging.
    public CompletableFuture<ClusterStatusSnapshot> collectOnce() {
        Map<Integer, String> names = cluster.members().names();
        names.putIfAbsent(groups.nodeId(), name);
        Map<Integer, NodeReport> reports = new ConcurrentSkipListMap<>();
        Map<Integer, Long> clocks = new ConcurrentSkipListMap<>();
        long requestMs = clock.machineMs();
        List<CompletableFuture<?>> requests = new ArrayList<>();
        for (int node : names.keySet()) {
            requests.add(
                    requestReport(node)
                            .thenAccept(
                                    report -> {
                                        reports.put(node, report);
                                        clocks.put(
                                                node,
                                                report.clockOffsetMs(requestMs, clock.machineMs()));
                                    })
                            .exceptionally(unreachable -> null));
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        all ->
                                ClusterStatusSnapshot.of(names, reports, clocks)
                                        .withIntent(intent.get()),
                        worker);
    }
}
