package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.queue.state.QueueState;

/// The limits at which a queue rejects publishes. The leader enforces `drop-head` limits itself, so
/// they are not in the log.
///
/// @param length the maximum number of messages; negative for no limit
/// @param bytes the maximum body bytes; negative for no limit
/// @param deadLetters whether rejected publishes are dead-lettered
record RejectLimits(long length, long bytes, boolean deadLetters) {

    private static final RejectLimits NONE = new RejectLimits(-1, -1, false);

    static RejectLimits of(QueueSettings settings) {
        return settings.overflow() == QueueSettings.Overflow.DROP_HEAD
                ? NONE
                : new RejectLimits(
                        settings.maxLength(),
                        settings.maxBytes(),
                        settings.overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX
                                && settings.deadLetterExchange() != null);
    }

    /// Returns whether a limit is set, in which case publishers may be waiting for space.
    boolean isLimited() {
        return length >= 0 || bytes >= 0;
    }

    boolean matches(QueueState state) {
        return state.rejectLength() == length
                && state.rejectBytes() == bytes
                && state.overflowed().keepsRejected() == deadLetters;
    }
}
