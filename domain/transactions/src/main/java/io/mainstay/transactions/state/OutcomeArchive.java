package io.mainstay.transactions.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.blocks.ExpiringMap;
import io.mainstay.transactions.api.GlobalTransaction;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;

/// Stores the outcomes of ended transactions that have left the heap, so that a repeated gid does
/// not run again within the retention time. Confined to the apply thread.
final class OutcomeArchive {
    private final BlockStore store;
    private final ExpiringMap.Sizing sizing;

    /// The latest end time of each namespace that has outcomes.
    private final TreeMap<String, Long> newestEndMs = new TreeMap<>();

    private ExpiringMap outcomes;

    OutcomeArchive(BlockStore store, ExpiringMap.Sizing sizing) {
        this.store = store;
        this.sizing = sizing;
        this.outcomes = new ExpiringMap(store, sizing);
    }

    private boolean isEmpty() {
        return newestEndMs.isEmpty();
    }

    boolean hasOutcomesIn(String namespace) {
        return newestEndMs.containsKey(namespace);
    }

    void add(GlobalTransaction ended) {
        outcomes.put(
                ended.gid(),
                ended.changedMs(),
                ArchivedOutcome.CODEC.encode(ArchivedOutcome.of(ended)));
        newestEndMs.merge(QualifiedName.namespaceOf(ended.gid()), ended.changedMs(), Math::max);
    }

    @Nullable GlobalTransaction find(String gid) {
        ExpiringMap.TimedValue found = isEmpty() ? null : outcomes.get(gid);
        return found == null
                ? null
                : ArchivedOutcome.CODEC.decode(found.value()).toTransaction(gid, found.timeMs());
    }

    void expire(long beforeMs) {
        outcomes.expire(beforeMs);
        newestEndMs.values().removeIf(endMs -> endMs < outcomes.expiredBeforeMs());
        if (isEmpty()) {
            // Snapshots of 0.4.0 omit an empty archive, so it must equal a new one.
            clear();
        }
    }

    /// Forgets all outcomes without freeing their blocks.
    void clear() {
        newestEndMs.clear();
        outcomes = new ExpiringMap(store, sizing);
    }

    /// Returns a lower bound of the end times; [Long#MAX_VALUE] if there is no outcome.
    long oldestEndMs() {
        return isEmpty() ? Long.MAX_VALUE : outcomes.expiredBeforeMs();
    }

    long heapBytes() {
        return outcomes.heapBytes();
    }

    List<Long> handles() {
        return outcomes.handles();
    }

    /// See [ExpiringMap#write].
    void write(FieldWriter out, Runnable endOfItem, boolean asHandles) {
        out.count(newestEndMs.size());
        newestEndMs.forEach((namespace, endMs) -> out.text(namespace).number(endMs));
        outcomes.write(out, endOfItem, asHandles);
    }

    /// Fills an empty archive.
    void read(FieldReader in) {
        for (int left = in.count(1); left > 0; left--) {
            newestEndMs.put(in.text(), in.number());
        }
        outcomes.read(in);
    }
}
