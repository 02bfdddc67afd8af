package io.mainstay.registry.session;

import io.mainstay.registry.api.ChangeOutcome;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Combines the outcomes of several changes into one: the highest revision if all succeeded,
/// otherwise one of the failures. Thread-safe.
final class ChangeOutcomeCombiner implements Consumer<ChangeOutcome> {

    private final Consumer<ChangeOutcome> done;
    private int remaining;
    private long revision;
    private @Nullable ChangeOutcome failed;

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
