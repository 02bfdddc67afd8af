package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.FetchTimeoutListener;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// One connection's session with the queues of one raft group, on the group's leader, which may be
/// local or remote. Requests for one queue run in order, and all responses arrive on the
/// connection's event loop. Publishes bypass the session and go to the group's log.
///
/// Callable from any thread. A [consumer][QueueConsumer] may be called from the event loop only.
public interface LeaderSession {

    /// See [io.mainstay.messaging.api.QueueSession#consume].
    QueueConsumer consume(QueueView queue, ConsumerSpec spec, DeliveryListener listener);

    /// Returns whether [#get] on an empty queue itself waits for earlier publishes of this node's
    /// clients.
    boolean awaitsPendingPublishes();

    /// See [io.mainstay.messaging.api.QueueSession#get].
    void get(QueueView queue, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done);

    default void get(QueueView queue, boolean autoAck, Consumer<GetOutcome> done) {
        get(queue, autoAck, Integer.MAX_VALUE, done);
    }

    /// Settles messages from [#get], in the given order.
    void settleGot(QueueView queue, long[] sequences, Settlement settlement);

    /// See [io.mainstay.messaging.api.QueueSession#peek].
    void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Rejected<?>> failed);

    /// See [io.mainstay.messaging.api.QueueSession#purge].
    void purge(QueueView queue, Consumer<CountOutcome> done);

    /// See [io.mainstay.messaging.api.QueueSession#inspect].
    void inspect(QueueView queue, Consumer<QueueStats> done, Consumer<Rejected<?>> failed);

    /// Checks whether the queue may be deleted under these conditions, without changing it. `done`
    /// receives the number of ready messages, or the rejection.
    void checkDelete(
            QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done);

    /// Commits a transaction's step in this raft group.
    ///
    /// @param settles settlements of this session's deliveries
    /// @param role `null` outside a two-phase commit
    /// @param done runs on any thread
    void commit(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            @Nullable CommitRole role,
            Consumer<CommitResult> done);

    /// Cancels the consumers and requeues the unacked messages.
    ///
    /// @param done runs on any thread, once that is complete and the affected auto-delete queues
    ///     are deleted
    void close(Runnable done);

    void setFetchTimeoutListener(FetchTimeoutListener listener);
}
