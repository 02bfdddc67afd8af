package io.mainstay.registry.session;

import io.mainstay.registry.api.ChangeOutcome;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Combines the outcomes of several changes into one: the highest revision if all succeeded,
/// otherwise one of the failures. Thread-safe.
public final class ChangeOutcomeCombiner implements Consumer<ChangeOutcome> {

    private final Consumer<ChangeOutcome> done;
    private int remaining;
    private long revision;
    private @Nullable ChangeOutcome failed;

    /// Applies `change` to each item, and reports the combined outcome. A missing instance counts as
    /// success.
    public static <T> void forEach(
            Collection<T> items,
            BiConsumer<T, Consumer<ChangeOutcome>> change,
            Consumer<ChangeOutcome> done) {
        ChangeOutcome success = new ChangeOutcome.Done(0);
        ChangeOutcomeCombiner combiner = new ChangeOutcomeCombiner(items.size() + 1, done);
        for (T item : items) {
            change.accept(
                    item,
                    outcome ->
                            combiner.accept(
                                    outcome instanceof ChangeOutcome.NotFound ? success : outcome));
        }
        combiner.accept(success);
    }

    /// @param count number of changes, at least 1
    ChangeOutcomeCombiner(int count, Consumer<ChangeOutcome> done) {
        this.remaining = count;
        this.done = done;
    }

    @Override
    public void accept(ChangeOutcome outcome) {
        ChangeOutcome combined;
        synchronized (this) {
            switch (outcome) {
                case ChangeOutcome.Done(long doneRevision) ->
                        revision = Math.max(revision, doneRevision);
                case ChangeOutcome.NotFound _, ChangeOutcome.Rejected _, ChangeOutcome.Unknown _ ->
                        failed = outcome;
            }
            if (--remaining > 0) {
                return;
            }
            ChangeOutcome failure = failed;
            combined = failure == null ? new ChangeOutcome.Done(revision) : failure;
        }
        done.accept(combined);
    }
}
