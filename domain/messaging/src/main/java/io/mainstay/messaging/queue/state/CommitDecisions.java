package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.messaging.queue.command.CommitId;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// The outcomes of the two-phase commits that a raft group has decided. The first of a commit and an
/// abort wins, and no clock is involved. Written by [QueueMachine]; the dispatcher reads it on the
/// same thread.
public final class CommitDecisions {

    static final int MAX_ABORTS = 4_096;
    private static final int MAX_PROCESSES = 1_024;

    /// The raft groups in which each committed transaction may still be prepared.
    private final LinkedHashMap<CommitId, List<Integer>> committed = new LinkedHashMap<>();

    /// The latest aborts, the oldest first.
    private final LinkedHashSet<CommitId> aborted = new LinkedHashSet<>();

    /// Replaces older aborts: a process cannot commit a number up to its value.
    private final LinkedHashMap<Long, Long> fencedUpTo = new LinkedHashMap<>();

    CommitDecisions() {}

    /// Returns a live view of the committed transactions and their other raft groups.
    public Map<CommitId, List<Integer>> committed() {
        return Collections.unmodifiableMap(committed);
    }

    public boolean hasCommitted() {
        return !committed.isEmpty();
    }

    /// Returns false if the transaction has an outcome already.
    boolean commit(CommitId id, List<Integer> prepared) {
        return !aborted.contains(id)
                && id.number() > fencedUpTo.getOrDefault(id.process(), Long.MIN_VALUE)
                && committed.putIfAbsent(id, prepared) == null;
    }

    /// Returns false if the transaction has committed.
    boolean abort(CommitId id) {
        if (committed.containsKey(id)) {
            return false;
        }
        aborted.add(id);
        if (aborted.size() > MAX_ABORTS) {
            CommitId oldest = aborted.removeFirst();
            long before = fencedUpTo.getOrDefault(oldest.process(), Long.MIN_VALUE);
            fencedUpTo.putLast(oldest.process(), Math.max(before, oldest.number()));
            if (fencedUpTo.size() > MAX_PROCESSES) {
                fencedUpTo.pollFirstEntry();
            }
        }
        return true;
    }

    void forget(CommitId id) {
        committed.remove(id);
    }

    void clear() {
        committed.clear();
        aborted.clear();
        fencedUpTo.clear();
    }

    /// ```
    /// count | for each commit: process, number, count, raft groups
    /// count | for each abort: process, number
    /// count | for each fenced process: process, number
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(committed.size());
        committed.forEach(
                (id, groups) -> {
                    out.put(id.process());
                    out.put(id.number());
                    out.put(groups.size());
                    groups.forEach(out::put);
                });
        out.put(aborted.size());
        for (CommitId id : aborted) {
            out.put(id.process());
            out.put(id.number());
        }
        out.put(fencedUpTo.size());
        fencedUpTo.forEach(
                (process, number) -> {
                    out.put(process);
                    out.put(number);
                });
    }

    void read(StoredInput in) {
        for (long left = in.getLong(); left > 0; left--) {
            CommitId id = new CommitId(in.getLong(), in.getLong());
            List<Integer> groups = new ArrayList<>();
            for (long count = in.getLong(); count > 0; count--) {
                groups.add((int) in.getLong());
            }
            committed.put(id, groups);
        }
        for (long left = in.getLong(); left > 0; left--) {
            aborted.add(new CommitId(in.getLong(), in.getLong()));
        }
        for (long left = in.getLong(); left > 0; left--) {
            fencedUpTo.put(in.getLong(), in.getLong());
        }
    }
}
