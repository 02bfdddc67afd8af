package io.mainstay.configuration.api;

import java.util.List;

/// The effects of a durable write. Every later read that reaches a majority includes them.
///
/// @param revision that of the version that was written or left unchanged, 0 if there is none; for
///     a batch, the highest
/// @param effects one for each draft of a batch, in order; otherwise one
public record DocumentWrite(long revision, List<Effect> effects) {

    public enum Effect {
        CREATED,
        UPDATED,
        REMOVED,
        /// The state was already as requested, so the history has no new entry.
        UNCHANGED,
        /// The draft's precondition failed in a batch that skips conflicts.
        SKIPPED
    }

    public static DocumentWrite of(long revision, Effect effect) {
        return new DocumentWrite(revision, List.of(effect));
    }

    public Effect effect() {
        return effects.getFirst();
    }
}
