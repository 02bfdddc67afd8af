package io.mainstay.messaging.client;

import io.mainstay.common.Check;
import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.ProtocolCounters;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingPublish;
import io.mainstay.messaging.api.QueueView;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Executes the single requests of a client that has no connection, as in an HTTP API. Each request
/// has its own queue session, which is closed before the callback runs. The caller authorizes the
/// request. Calls and callbacks run on the event loop.
///
/// @param name the client's name, for logs
public record RequestClient(Messaging messaging, Executor eventLoop, String name) {

    private ProtocolCounters counters() {
        return messaging.traffic().of(MessagingProtocol.AMQP091);
    }

    private QueueSession open() {
        return messaging.openSession(eventLoop, name);
    }

    private static <T> Consumer<T> closing(QueueSession session, Consumer<T> done) {
        return result -> {
            session.close();
            done.accept(result);
        };
    }

    /// @param targets at least one queue
    public void publish(
            OutgoingMessage message, List<QueueView> targets, Consumer<PublishOutcome> done) {
        publishAll(
                List.of(new PendingPublish(message, targets)),
                outcomes -> done.accept(outcomes.getFirst()));
    }

    /// Publishes messages in order.
    ///
    /// @param done receives one outcome per message, in no particular order
    public void publishAll(List<PendingPublish> messages, Consumer<List<PublishOutcome>> done) {
        List<PublishOutcome> outcomes = new ArrayList<>();
        if (messages.isEmpty()) {
            done.accept(outcomes);
            return;
        }
        QueueSession session = open();
        PublishListener listener =
                (_, outcome) -> {
                    outcomes.add(outcome);
                    if (outcomes.size() == messages.size()) {
                        closing(session, done).accept(outcomes);
                    }
                };
        messages.forEach(each -> session.publish(each.message(), each.targets(), listener, 0));
        session.flush();
    }

    /// Receives the messages of a [fetch][#fetch].
    public interface FetchListener {
        /// Whether to fetch another message.
        boolean wantsMore();

        void onFetched(GetOutcome.Fetched message);

        /// Called after the messages are settled.
        void onCompleted();

        /// Called instead of [#onCompleted]. The messages fetched so far are requeued.
        void onFailed(GetOutcome.Failed failure);
    }

    /// Fetches messages one at a time. All stay unacked until the last one is fetched, because a
    /// requeued message would be fetched again.
    public void fetch(QueueView queue, Settlement settlement, FetchListener listener) {
        new Fetch(open(), counters(), queue, settlement, listener, new ArrayList<>()).next();
    }

    private record Fetch(
            QueueSession session,
            ProtocolCounters counters,
            QueueView queue,
            Settlement settlement,
            FetchListener listener,
            List<Long> unacked) {
        void next() {
            if (listener.wantsMore()) {
                session.get(queue, false, this::onOutcome);
            } else {
                finish();
            }
        }

        private void onOutcome(GetOutcome outcome) {
            counters.recordGet(queue, outcome, false);
            switch (outcome) {
                case GetOutcome.Fetched fetched -> {
                    unacked.add(fetched.delivery().sequence());
                    listener.onFetched(fetched);
                    next();
                }
                case GetOutcome.TooLarge unexpected ->
                        throw new Check.InvariantViolation(
                                "A get without a limit got " + unexpected);
                case GetOutcome.Empty _ -> finish();
                case GetOutcome.Failed failed -> {
                    session.close();
                    listener.onFailed(failed);
                }
            }
        }

        private void finish() {
            if (settlement == Settlement.ACK) {
                counters.recordAcks(queue, unacked.size());
            }
            unacked.forEach(sequence -> session.settleFetched(queue, sequence, settlement));
            session.close();
            listener.onCompleted();
        }
    }

    /// Fetches one message and acks it at once.
    public void take(QueueView queue, Consumer<GetOutcome> done) {
        QueueSession session = open();
        Consumer<GetOutcome> count = outcome -> counters().recordGet(queue, outcome, true);
        session.get(queue, true, closing(session, count.andThen(done)));
    }

    /// See [QueueSession#peek].
    public void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Rejected<?>> onFailure) {
        QueueSession session = open();
        session.peek(queue, max, maxBytes, closing(session, done), closing(session, onFailure));
    }

    /// See [QueueSession#purge].
    public void purge(QueueView queue, Consumer<CountOutcome> done) {
        QueueSession session = open();
        session.purge(queue, closing(session, done));
    }

    /// See [QueueSession#delete].
    public void delete(
            QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done) {
        QueueSession session = open();
        session.delete(queue, ifUnused, ifEmpty, closing(session, done));
    }

    /// See [QueueExporter].
    public QueueExporter export(QueueView queue, QueueExporter.Sink sink) {
        QueueExporter exporter = new QueueExporter(open(), sink);
        exporter.start(queue);
        return exporter;
    }

    /// See [QueueImporter].
    public void importAll(
            QueueView queue,
            List<ComposedMessage> messages,
            Consumer<QueueImporter.Imported> done) {
        QueueSession session = open();
        new QueueImporter(session, queue, closing(session, done)).start(messages);
    }

    /// @param skipped the messages that stay because they have no destination with space
    /// @param ready the messages that were ready at the start
    /// @param stopReason empty unless a failure stopped the move
    public record Moved(long moved, long skipped, long ready, String stopReason) {}

    /// See [MessageMover].
    ///
    /// @param maxRead the number of messages at the head of the source that the move may read
    /// @param isCancelled checked before each batch
    public void move(
            MoveRequest request,
            long maxRead,
            BooleanSupplier isCancelled,
            Consumer<Moved> done,
            Consumer<Rejected<?>> onFailure) {
        QueueSession session = open();
        MessageMover mover =
                new MessageMover(session, request, isCancelled, closing(session, done));
        session.inspect(
                request.source(),
                stats -> mover.start(stats.ready(), Math.min(maxRead, stats.ready())),
                closing(session, onFailure));
    }
}
