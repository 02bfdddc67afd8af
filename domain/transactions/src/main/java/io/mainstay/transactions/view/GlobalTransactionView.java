package io.mainstay.transactions.view;

import io.mainstay.common.QualifiedName;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionStatus;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The transactions of one raft group, for its state machine and for readers on any thread. Readers
/// see changes after [#publish].
///
/// Both share one table, because tens of thousands of transactions are retained, and each table of
/// that size causes CPU cache misses.
public final class GlobalTransactionView {

    /// Holds the applied and the published version of one transaction.
    private static final class Holder {
        private GlobalTransaction applied;
        private volatile @Nullable GlobalTransaction published;

        /// The index of its last entry in `changes`; stale after a publish.
        private int lastChange;

        Holder(GlobalTransaction applied) {
            this.applied = applied;
        }
    }

    /// @param open the transactions that have not ended, by number
    /// @param openCounts their number per namespace
    private record Table(
            Map<String, Holder> byGid,
            Map<Long, Holder> open,
            Map<String, AtomicInteger> openCounts) {
        Table() {
            this(new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }

        void countOpen(GlobalTransaction transaction, int delta) {
            openCounts
                    .computeIfAbsent(
                            QualifiedName.namespaceOf(transaction.gid()), _ -> new AtomicInteger())
                    .addAndGet(delta);
        }
    }

    private record Change(Holder holder, GlobalTransaction to) {}

    private final CopyOnWriteArrayList<Consumer<GlobalTransaction>> listeners =
            new CopyOnWriteArrayList<>();

    /// Owned by the apply thread. The same object as `published`, except between [#clear] and the
    /// next publish.
    private Table table = new Table();

    private volatile Table published = table;

    /// Owned by the apply thread.
    private final List<Change> changes = new ArrayList<>();

    private final LongAdder succeeded = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /// Adds a listener, which runs on the apply thread after a change is published.
    public void onChange(Consumer<GlobalTransaction> listener) {
        listeners.add(listener);
    }

    /// Stores a new version of a transaction. Apply thread.
    ///
    /// @return the previous version; `null` if the transaction is new
    public @Nullable GlobalTransaction put(GlobalTransaction transaction) {
        Holder holder = table.byGid.get(transaction.gid());
        GlobalTransaction old = holder == null ? null : holder.applied;
        if (holder == null) {
            holder = new Holder(transaction);
            table.byGid.put(transaction.gid(), holder);
            if (!transaction.hasEnded()) {
                table.open.put(transaction.number(), holder);
                table.countOpen(transaction, 1);
            }
        } else if (transaction.hasEnded() && table.open.remove(transaction.number()) != null) {
            table.countOpen(transaction, -1);
        }
        holder.applied = transaction;
        Change change = new Change(holder, transaction);
        if (supersedesLastChange(change)) {
            changes.set(holder.lastChange, change);
        } else {
            holder.lastChange = changes.size();
            changes.add(change);
        }
        return old;
    }

    /// Keeps only the latest unpublished version of a very large transaction in each status. All
    /// versions together would take memory quadratic in its branches while the log is replayed.
    private boolean supersedesLastChange(Change change) {
        if (change.to.branches().size() <= TransactionLimits.MAX_BRANCHES
                || change.holder.lastChange >= changes.size()) {
            return false;
        }
        Change last = changes.get(change.holder.lastChange);
        return last.holder == change.holder && last.to.status() == change.to.status();
    }

    /// Removes an ended transaction, with immediate effect for readers. Apply thread.
    public void purge(GlobalTransaction transaction) {
        table.byGid.remove(transaction.gid());
    }

    /// Starts an empty table, which replaces the current one at the next publish. Apply thread.
    public void clear() {
        changes.clear();
        table = new Table();
    }

    /// Returns the latest applied version. Apply thread.
    public @Nullable GlobalTransaction applied(String gid) {
        Holder holder = table.byGid.get(gid);
        return holder == null ? null : holder.applied;
    }

    /// Returns the latest applied version of an open transaction. Apply thread.
    public @Nullable GlobalTransaction appliedOpen(long number) {
        Holder holder = table.open.get(number);
        return holder == null ? null : holder.applied;
    }

    /// Returns the latest applied versions of all open transactions, unordered. Apply thread.
    public Stream<GlobalTransaction> appliedOpen() {
        return table.open.values().stream().map(holder -> holder.applied);
    }

    /// Returns the latest applied versions of all transactions, unordered. Apply thread.
    public Stream<GlobalTransaction> applied() {
        return table.byGid.values().stream().map(holder -> holder.applied);
    }

    /// Makes the applied changes visible to readers, and notifies the listeners. Apply thread.
    public void publish() {
        for (Change change : changes) {
            change.holder.published = change.to;
        }
        if (published != table) {
            published = table;
        }
        for (Change change : changes) {
            if (change.to.hasEnded()) {
                (change.to.status() == TransactionStatus.SUCCEEDED ? succeeded : failed)
                        .increment();
            }
            listeners.forEach(listener -> listener.accept(change.to));
        }
        changes.clear();
    }

    public @Nullable GlobalTransaction find(String gid) {
        Holder holder = published.byGid.get(gid);
        return holder == null ? null : holder.published;
    }

    /// Returns all transactions, unordered. Each is a version that was current at some point during
    /// the call.
    public Collection<GlobalTransaction> all() {
        return publishedOf(published.byGid.values()).toList();
    }

    /// Like [#all], but only the open transactions.
    public Collection<GlobalTransaction> open() {
        return publishedOf(published.open.values()).filter(each -> !each.hasEnded()).toList();
    }

    /// Returns the number of open transactions in a namespace, including unpublished changes.
    public int openCount(String namespace) {
        AtomicInteger count = published.openCounts.get(namespace);
        return count == null ? 0 : count.get();
    }

    /// Returns the number of open and retained transactions, including unpublished changes.
    public int size() {
        return published.byGid.size();
    }

    /// Returns how many transactions this view has published as succeeded.
    public long succeededCount() {
        return succeeded.sum();
    }

    /// Returns how many transactions this view has published as failed.
    public long failedCount() {
        return failed.sum();
    }

    private static Stream<GlobalTransaction> publishedOf(Collection<Holder> holders) {
        return holders.stream().map(holder -> holder.published).filter(Objects::nonNull);
    }
}
