package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.CallHistory;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.TransactionFilter;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.state.TransactionMachine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Reads transactions from their raft groups, wherever those are hosted. Gids are
/// [QualifiedName]s. Thread-safe.
///
/// @param slots maps a gid to its raft group, for the life of the cluster
record TransactionLookup(
        ReplicatedService<TransactionMachine, TransactionReply> service,
        Supplier<SlotMap> slots,
        TransactionConfig config,
        Clock clock) {

    int groupOf(String gid) {
        return slots.get().groupOf("", gid);
    }

    /// Returns null also if this node does not serve the gid's raft group.
    @Nullable GlobalTransaction findLocal(String gid) {
        var replica = service.serving(groupOf(gid));
        return replica == null ? null : replica.machine().view().find(gid);
    }

    private <Q, A> CompletableFuture<List<A>> readAll(
            Query<TransactionMachine, Q, A> query, Q request) {
        return service.readEach(service.dataGroups(), query, request);
    }

    private static long sum(List<Long> counts) {
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    CompletableFuture<List<GlobalTransaction>> list(TransactionPage page) {
        return readAll(TransactionQueries.LIST, page).thenApply(page::merge);
    }

    CompletableFuture<Optional<CallHistory>> history(String gid) {
        return service.read(groupOf(gid), TransactionQueries.HISTORY, gid)
                .thenApply(found -> found.stream().findFirst());
    }

    CompletableFuture<Long> openCount(String namespace) {
        return readAll(TransactionQueries.OPEN_COUNT, namespace).thenApply(TransactionLookup::sum);
    }

    CompletableFuture<Boolean> hasArchivedOutcomes(String namespace) {
        return readAll(TransactionQueries.HAS_ARCHIVED, namespace)
                .thenApply(groups -> groups.contains(true));
    }

    CompletableFuture<Long> oldestOpenMs() {
        return readAll(TransactionQueries.OLDEST_OPEN, clock.wallMs()).thenApply(Collections::max);
    }

    /// Whether the gid would be a new transaction in a namespace that has `limit` open ones. Local
    /// replicas are counted without a read barrier.
    CompletableFuture<Boolean> isNewBeyond(long limit, String gid) {
        String namespace = QualifiedName.namespaceOf(gid);
        List<Long> local = new ArrayList<>();
        List<Integer> remote = new ArrayList<>();
        for (int group : service.dataGroups()) {
            var replica = service.serving(group);
            if (replica == null) {
                remote.add(group);
            } else {
                local.add((long) replica.machine().view().openCount(namespace));
            }
        }
        return service.readEach(remote, TransactionQueries.OPEN_COUNT, namespace)
                .thenCompose(
                        counts ->
                                sum(local) + sum(counts) < limit
                                        ? CompletableFuture.completedFuture(false)
                                        : existing(List.of(gid)).thenApply(Set::isEmpty));
    }

    /// Selects the gids that exist, with one request at a time.
    private CompletableFuture<Set<String>> existing(Collection<String> gids) {
        Set<String> found = new HashSet<>();
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        for (var group : gids.stream().collect(Collectors.groupingBy(this::groupOf)).entrySet()) {
            List<String> all = group.getValue();
            for (int from = 0; from < all.size(); from += TransactionQueries.MAX_GIDS) {
                List<String> part =
                        all.subList(from, Math.min(all.size(), from + TransactionQueries.MAX_GIDS));
                done =
                        done.thenCompose(
                                        _ ->
                                                service.read(
                                                        group.getKey(),
                                                        TransactionQueries.EXISTING,
                                                        part))
                                .thenAccept(found::addAll);
            }
        }
        return done.thenApply(_ -> found);
    }

    /// Reads the part of the log that a report is compared with.
    CompletableFuture<TransactionReconciler.LogView> logFor(
            String namespace, ReconciliationReport report) {
        long nowMs = clock.wallMs();
        long untilMs = nowMs - report.ageMs();
        TransactionFilter window =
                TransactionFilter.ALL
                        .withStatus(TransactionStatus::isFinal)
                        .createdBetween(untilMs - report.windowMs(), untilMs);
        var ended = list(new TransactionPage(namespace, window, Position.START, Integer.MAX_VALUE));
        var known =
                existing(
                        report.rows().stream()
                                .map(ReconciliationReport.Row::gid)
                                .filter(TransactionLimits::isValidGid)
                                .map(gid -> StoredNames.of(namespace, gid))
                                .collect(Collectors.toSet()));
        return CompletableFuture.allOf(ended, known)
                .thenCompose(_ -> readAll(TransactionQueries.SIZE, true))
                .thenApply(
                        sizes ->
                                new TransactionReconciler.LogView(
                                        ended.resultNow(),
                                        gid ->
                                                known.resultNow()
                                                        .contains(StoredNames.of(namespace, gid)),
                                        isRetained(report, sum(sizes)),
                                        nowMs));
    }

    /// Transactions above the retention limits are purged periodically.
    private boolean isRetained(ReconciliationReport report, long transactions) {
        return transactions < config.maxRetained() * 9L / 10
                && report.windowMs() < config.retentionMs() / 2;
    }
}
