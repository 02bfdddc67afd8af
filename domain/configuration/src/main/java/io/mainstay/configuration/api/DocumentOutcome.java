package io.mainstay.configuration.api;

import java.util.List;

/// The result of a write.
public sealed interface DocumentOutcome {
    /// The write is durable, and every later read that reaches a majority includes it.
    ///
    /// @param revision that of the version that was written or left unchanged, 0 if there is none; for
    ///     a batch, the highest
    /// @param effects one for each draft of a batch, in order; otherwise one
    record Done(long revision, List<Effect> effects) implements DocumentOutcome {
        public static Done of(long revision, Effect effect) {
            return new Done(revision, List.of(effect));
        }

        public Effect effect() {
            return effects.getFirst();
        }
    }

    /// Nothing was changed.
    record Rejected(Reason reason, String message) implements DocumentOutcome {}

    /// The write may or may not be applied.
    record Unknown(String message) implements DocumentOutcome {}

    enum Effect {
        CREATED,
        UPDATED,
        REMOVED,
        /// The state was already as requested, so the history has no new entry.
        UNCHANGED,
        /// The draft's precondition failed in a batch that skips conflicts.
        SKIPPED
    }

    enum Reason {
        INVALID,
        /// The version to roll back to or to promote does not exist.
        NOT_FOUND,
        /// A precondition failed.
        CONFLICT,
        LIMIT,
        /// The cluster accepts no such write at the moment; a retry is safe.
        UNAVAILABLE
    }
}
