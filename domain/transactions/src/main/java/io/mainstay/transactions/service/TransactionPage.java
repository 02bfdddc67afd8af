package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.codec.Encoded;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionFilter;
import io.mainstay.transactions.view.GlobalTransactionView;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// The request for one page of a namespace's transactions. Each raft group selects its own page,
/// and the requesting node merges them. Gids are those that clients know.
@Encoded
record TransactionPage(String namespace, TransactionFilter filter, Position before, int limit) {

    private static final Comparator<GlobalTransaction> NEWEST_FIRST =
            Comparator.comparingLong(GlobalTransaction::createdMs)
                    .reversed()
                    .thenComparing(GlobalTransaction::gid);

    /// Returns the newest matches of one raft group, unordered.
    List<GlobalTransaction> select(GlobalTransactionView view) {
        // A bounded heap with the oldest match on top, so that a newer match can evict it.
        PriorityQueue<GlobalTransaction> found = new PriorityQueue<>(NEWEST_FIRST.reversed());
        for (GlobalTransaction stored :
                filter.state() == TransactionFilter.State.ANY ? view.all() : view.open()) {
            if (QualifiedName.isIn(namespace, stored.gid())) {
                GlobalTransaction each = NamespaceCoordinator.toClient(stored);
                if (before.isBefore(each) && filter.matches(each)) {
                    found.add(each);
                    if (found.size() > limit) {
                        found.remove();
                    }
                }
            }
        }
        return found.stream()
                .map(
                        each ->
                                each.withBranches(
                                        each.branches().stream()
                                                .map(TransactionPage::withoutPayload)
                                                .toList()))
                .toList();
    }

    private static TransactionBranch withoutPayload(TransactionBranch branch) {
        return new TransactionBranch(
                branch.id(), "", branch.predecessors(), branch.forward(), branch.backward());
    }

    List<GlobalTransaction> merge(List<List<GlobalTransaction>> selected) {
        return selected.stream().flatMap(List::stream).sorted(NEWEST_FIRST).limit(limit).toList();
    }
}
