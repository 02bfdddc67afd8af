package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.flow.ThrottledQueues;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/// What dispatchers need of the world around their group.
public interface DispatcherContext {

    /// Monotonic time, to measure with.
    long monotonicMs();

    /// Queues whose publishers are held back.
    ThrottledQueues throttledQueues();

    /// [QueueDispatcher#tick] is called again within milliseconds. Cheap, any thread.
    default void requestTick() {}

    /// How long a consumer may keep a delivery unsettled, for queues that do not say so themselves; 0: for ever.
    long consumerTimeoutMs();

    TopologyView topologyView();

    /// `null`: nothing is traced.
    default @Nullable MessageSpanFactory tracer() {
        return null;
    }

    /// The queues that live in that group, by the present topology.
    Collection<QueueView> queuesOf(int group);

    /// Sends commands that are no messages into the log of a group.
    void proposeControl(int group, List<QueueCommand> commands, Durability durability, Consumer<ProposalOutcome> done);

    /// Publishes to queues of any groups. The listener is told on the apply thread, in a turn of `dispatcher`.
    void publish(
            OutgoingMessage message,
            List<QueueView> targets,
            PublishListener listener,
            QueueDispatcher dispatcher);

    /// As [QueueIngress#awaitPendingPublishes].
    boolean awaitPendingPublishes(int group, Runnable callback);

    /// A way to queues of any groups whose answers come on the apply thread, in turns of `dispatcher`. It needs no end.
    QueueSession openPublishSession(QueueDispatcher dispatcher);

    /// Deletes a queue for a reason of its own (auto-delete, expiry). `done` runs on any thread when it is gone or could not be deleted.
    void deleteQueue(QueueView view, Runnable done);

    /// Runs work that reads from the disk.
    void executeRead(Runnable work);

    /// Asks other nodes what clients have in hand that an earlier leader of the group gave them:
    /// [LocalQueueSession#resume] and [LocalQueueSession#restoreUnacked] tell it.
    ///
    /// @param callback runs, on any thread, when all have told or are gone
    /// @return false if there are none: then `callback` does not run
    default boolean awaitUnackedRecovery(int group, Runnable callback) {
        return false;
    }

    /// Whether another node leads the group: whoever asks for its queues need not wait here.
    default boolean hasRemoteLeader(int group) {
        return false;
    }

    /// Numbers of a queue after a turn.
    void reportStats(QueueView queue, QueueStats stats);

    /// Numbers of a stream's readers that this node serves from its copy, whoever leads.
    default void reportReplicaStats(QueueView stream, QueueStats readers) {}

    /// The queue is gone.
    void removeStats(long queue);
}
