package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

/// One stream as this member has it, for readers at this node. It writes nothing: what is too old or too much goes when the leader says so. Apply thread only.
final class StreamReplica extends StreamQueue {

    StreamReplica(QueueDispatcher dispatcher, QueueView view) {
        super(dispatcher, view);
    }

    /// @param state `null`: the log knows no such stream (any more)
    void updateState(@Nullable QueueState state) {
        if (state == null) {
            clearState();
        } else {
            onOpened(state);
            onApplied();
        }
    }

    @Override
    void applyRetention(PriorityLevel level) {}

    @Override
    QueueStats stats() {
        return readerStats();
    }
}
