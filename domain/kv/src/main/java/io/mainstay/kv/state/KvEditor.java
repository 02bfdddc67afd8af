package io.mainstay.kv.state;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvLockDelay;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.view.KvState;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;

/// Collects the changes of one command to one store, which share one revision. To roll them back,
/// drop the editor.
final class KvEditor {

    private final KvState state;
    private final KvView before;
    private final long timeMs;
    private long revision;
    private long historyStart;
    private long lastSerial;
    private CountedTree<KvEntry> entries;
    private CountedTree<KvEvent> history;
    private CountedTree<KvLease> leases;
    private CountedTree<KvLease> expiring;
    private CountedTree<KvEntry> leased;
    private CountedTree<KvLockDelay> lockDelays;

    KvEditor(KvState state, KvView before, long timeMs) {
        this.state = state;
        this.before = before;
        this.timeMs = timeMs;
        revision = before.revision();
        historyStart = before.historyStart();
        lastSerial = state.lastSerial();
        entries = before.entries();
        history = before.history();
        leases = before.leases();
        expiring = state.expiring();
        leased = before.leased();
        lockDelays = before.lockDelays();
    }

    long timeMs() {
        return timeMs;
    }

    KvView before() {
        return before;
    }

    /// Returns the store with the changes so far.
    KvView view() {
        return new KvView(
                before.id(), revision, historyStart, entries, history, leases, leased, lockDelays);
    }

    KvState finish() {
        KvView after = view();
        return after.equals(before) ? state : state.with(after, expiring, lastSerial);
    }

    /// Returns the revision of this command's changes, which becomes the store's.
    long advance() {
        raiseRevision(before.revision() + 1);
        return revision;
    }

    void raiseRevision(long minRevision) {
        revision = Math.max(revision, minRevision);
    }

    /// Writes the next version of a key. The caller has checked that the lease exists.
    KvEntry put(byte[] key, byte[] value, long lease, long flags, long lockIndex) {
        KvEntry old = entries.find(byKey(key));
        advance();
        KvEntry entry =
                old == null
                        ? new KvEntry(key, value, revision, revision, 1, lease, flags, lockIndex)
                        : new KvEntry(
                                old.key(),
                                value,
                                old.createRevision(),
                                revision,
                                old.version() + 1,
                                lease,
                                flags,
                                lockIndex);
        replace(old, entry);
        history = history.append(new KvEvent(revision, timeMs, entry.key(), entry, old));
        return entry;
    }

    /// Stores an entry as it is, without an event.
    void replace(@Nullable KvEntry old, KvEntry entry) {
        entries = entries.put(byKey(entry.key()), entry);
        if (old != null && old.lease() != entry.lease()) {
            detach(old);
        }
        if (entry.lease() != 0) {
            leased = leased.put(byLease(entry), entry);
        }
    }

    /// Deletes a range and returns its entries.
    List<KvEntry> delete(KvRange range) {
        List<KvEntry> removed = view().range(range);
        int first =
                entries.countWhile(entry -> Arrays.compareUnsigned(entry.key(), range.start()) < 0);
        entries = entries.removeRange(first, first + removed.size());
        for (KvEntry old : removed) {
            detach(old);
            history = history.append(new KvEvent(advance(), timeMs, old.key(), null, old));
        }
        return removed;
    }

    private void detach(KvEntry entry) {
        if (entry.lease() != 0) {
            leased = leased.remove(byLease(entry));
        }
    }

    /// Adds a lease. The caller has checked that its id is free.
    KvLease grant(KvLeaseTerms terms) {
        if (before.id().protocol().hasLeaseRevisions()) {
            advance();
        }
        KvLease lease = new KvLease(before.id(), ++lastSerial, revision, terms);
        leases = leases.put(one -> Long.compare(one.id(), lease.id()), lease);
        if (terms.ttlMs() > 0) {
            expiring = expiring.append(lease);
        }
        return lease;
    }

    void revoke(KvLease lease) {
        if (before.id().protocol().hasLeaseRevisions()) {
            advance();
        }
        KvLeaseTerms terms = lease.terms();
        for (KvEntry entry : view().entriesOf(lease.id())) {
            if (terms.releasesKeys()) {
                put(entry.key(), entry.value(), 0, entry.flags(), entry.lockIndex());
            } else {
                delete(KvRange.of(entry.key()));
            }
            if (terms.lockDelayMs() > 0) {
                lockDelays =
                        lockDelays.put(
                                one -> Arrays.compareUnsigned(one.key(), entry.key()),
                                new KvLockDelay(entry.key(), timeMs + terms.lockDelayMs()));
            }
        }
        leases = leases.remove(one -> Long.compare(one.id(), lease.id()));
        expiring = expiring.remove(one -> Long.compare(one.serial(), lease.serial()));
    }

    void dropHistoryBefore(long start) {
        historyStart = Math.max(historyStart, start);
        history = history.removeRange(0, history.countWhile(event -> event.revision() < start));
    }

    /// Drops the whole history, and ends at a revision without events, from which a watch can start.
    void restartHistory() {
        raiseRevision(advance() + 1);
        dropHistoryBefore(revision);
    }

    void dropPassedLockDelays() {
        if (!lockDelays.isEmpty()) {
            lockDelays =
                    CountedTree.of(
                            lockDelays.asList().stream()
                                    .filter(one -> one.untilMs() > timeMs)
                                    .toList());
        }
    }

    private static ToIntFunction<KvEntry> byKey(byte[] key) {
        return entry -> Arrays.compareUnsigned(entry.key(), key);
    }

    private static ToIntFunction<KvEntry> byLease(KvEntry sought) {
        return entry ->
                entry.lease() == sought.lease()
                        ? Arrays.compareUnsigned(entry.key(), sought.key())
                        : Long.compare(entry.lease(), sought.lease());
    }
}
