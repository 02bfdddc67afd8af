package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.queue.state.QueueState;

/// The limits at which a queue rejects publishes. The leader enforces `drop-head` limits itself, so
/// they are not in the log.
///
/// @param length the maximum number of messages; negative for no limit
/// @param bytes the maximum body bytes; negative for no limit
record RejectLimits(long length, long bytes) {

    private static final RejectLimits NONE = new RejectLimits(-1, -1);

    static RejectLimits of(QueueSettings settings) {
        return settings.overflow() == QueueSettings.Overflow.DROP_HEAD
                ? NONE
                : new RejectLimits(settings.maxLength(), settings.maxBytes());
    }

    /// Returns whether a limit is set, in which case publishers may be waiting for space.
    boolean isLimited() {
        return length >= 0 || bytes >= 0;
    }

    boolean matches(QueueState state) {
        return state.rejectLength() == length && state.rejectBytes() == bytes;
    }
}
