package io.mainstay.head.base;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/// Stores settings on all nodes. Thread-safe; never blocks.
public interface SettingsAdmin {
    /// @param overwrite whether to replace values that were stored earlier
    @Encoded
    record Change(Map<String, String> settings, boolean overwrite) {}

    enum State implements NumberedEnum {
        /// The value was already in effect.
        UNCHANGED(1),
        APPLIED(2),
        /// The value is stored, and takes effect when the node restarts.
        PENDING(3),
        /// The node's own configuration has another value.
        OVERRIDDEN(4),
        FAILED(5),
        /// The Git mirror has not finished its first poll.
        STARTING(6);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// @param detail the reason, for a value that is not in effect
    @Encoded
    record Outcome(String node, String key, State state, String detail) {}

    /// Returns an outcome for each node and key. Fails if a key cannot be stored, or its value is invalid.
    CompletionStage<List<Outcome>> store(Change change);
}
