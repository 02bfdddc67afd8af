package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

/// The local replica of one stream, which serves this node's consumers. It proposes nothing; the
/// leader applies retention. Apply thread only.
final class StreamReplica extends StreamQueue {

    StreamReplica(QueueDispatcher dispatcher, QueueView view) {
        super(dispatcher, view);
    }

    /// @param state `null` if the state machine does not have the stream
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
