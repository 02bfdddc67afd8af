package io.mainstay.registry.session;

import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Combines the outcomes of several changes into one: the highest revision if all succeeded,
/// otherwise one of the failures. Thread-safe.
public final class ChangeOutcomeCombiner implements Consumer<Result<Long>> {

    private final Consumer<Result<Long>> done;
    private int remaining;
    private long revision;
    private @Nullable Result<Long> failed;

    /// Applies `change` to each item, and reports the combined outcome. A missing instance counts as
    /// success.
    public static <T> void forEach(
            Collection<T> items,
            BiConsumer<T, Consumer<Result<Long>>> change,
            Consumer<Result<Long>> done) {
        Result<Long> success = new Result.Applied<>(0L);
        ChangeOutcomeCombiner combiner = new ChangeOutcomeCombiner(items.size() + 1, done);
        for (T item : items) {
            change.accept(
                    item,
                    outcome ->
                            combiner.accept(
                                    outcome.isRejectedAs(Result.Kind.NOT_FOUND)
                                            ? success
                                            : outcome));
        }
        combiner.accept(success);
    }

    /// @param count number of changes, at least 1
    ChangeOutcomeCombiner(int count, Consumer<Result<Long>> done) {
        this.remaining = count;
        this.done = done;
    }

    @Override
    public void accept(Result<Long> outcome) {
        Result<Long> combined;
        synchronized (this) {
            if (outcome instanceof Result.Applied(Long applied)) {
                revision = Math.max(revision, applied);
            } else {
                failed = outcome;
            }
            if (--remaining > 0) {
                return;
            }
            Result<Long> failure = failed;
            combined = failure == null ? new Result.Applied<>(revision) : failure;
        }
        done.accept(combined);
    }
}
