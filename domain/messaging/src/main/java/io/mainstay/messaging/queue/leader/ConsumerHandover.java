package io.mainstay.messaging.queue.leader;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Keeps the order for a client that reconnects after its node has failed. Apply thread only.
///
/// Its old consumer holds the prefetched messages until the leader detects that failure. So a new
/// consumer gets nothing until each remote one has proved to be alive, or is
/// removed. The existing consumers are never delayed.
final class ConsumerHandover {
    /// More consumers are no earlier connections of one client, and share the messages in no order.
    private static final int MAX_PREDECESSORS = 3;

    private record Wait(QueueConsumerState successor, QueueConsumerState predecessor) {}

    private final LeaderQueue queue;
    private final ConsumerSelector consumers;
    private final List<Wait> waits = new ArrayList<>(0);

    ConsumerHandover(LeaderQueue queue, ConsumerSelector consumers) {
        this.queue = queue;
        this.consumers = consumers;
    }

    void beforeAdding(QueueConsumerState successor) {
        if (consumers.size() > MAX_PREDECESSORS) {
            return;
        }
        for (QueueConsumerState other : consumers.toList()) {
            if (other.outbox != successor.outbox
                    && other.outbox.probe instanceof Consumer<Runnable> probe) {
                Wait wait = new Wait(successor, other);
                waits.add(wait);
                successor.predecessors++;
                probe.accept(() -> queue.dispatcher.submit(() -> end(wait)));
            }
        }
    }

    void onRemoved(QueueConsumerState consumer) {
        List.copyOf(waits).stream()
                .filter(wait -> wait.predecessor == consumer || wait.successor == consumer)
                .forEach(this::end);
    }

    private void end(Wait wait) {
        if (waits.remove(wait) && --wait.successor.predecessors == 0 && wait.successor.subscribed) {
            queue.onWindowOpened(wait.successor);
            queue.dispatcher.markDirty(queue);
        }
    }
}
