package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.TopicSpec;
import io.mainstay.messaging.queue.leader.CompletionCountdown;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Publishes one connection's messages to the queue storage of streams with `x-topic`, which has transactions and deduplication. The stream's leader moves them to the topic, and the response waits for that unless the topic is unavailable.
///
/// To keep their order, all messages for a stream take this path while any is on it. Confined to the event loop.
final class StagingPublisher {

    private static final int OVERHEAD_BYTES = 256;

    private final QueueSession queues;
    private final TopicStreamService streams;
    private final TopicStreamPublisher direct;
    private final Executor executor;
    private final Map<Long, Route> routes = new LinkedHashMap<>();
    private long pendingBytes;
    private boolean closed;

    StagingPublisher(
            QueueSession queues,
            TopicStreamService streams,
            TopicStreamPublisher direct,
            Executor executor) {
        this.queues = queues;
        this.streams = streams;
        this.direct = direct;
        this.executor = executor;
    }

    boolean isStaging(QueueView stream) {
        return routes.containsKey(stream.id());
    }

    long pendingBytes() {
        return pendingBytes;
    }

    void publish(
            TopicBackedStream topic,
            OutgoingMessage original,
            PublishListener listener,
            long sequence) {
        StagedMessage message = StagedMessage.copyOf(original);
        // The broker has confirmed such a message earlier, so no client would learn of a rejection.
        boolean mustKeep =
                original.handoffId() != null
                        || original.parksIfFull() && original.publishId() != null;
        long bytes = (long) message.bodyBytes() + message.properties().remaining() + OVERHEAD_BYTES;
        pendingBytes += bytes;
        Route route = acquire(topic);
        PublishListener respond =
                (_, outcome) ->
                        route.release(
                                () -> {
                                    pendingBytes -= bytes;
                                    if (!closed) {
                                        listener.onPublishOutcome(sequence, outcome);
                                    }
                                });
        route.whenOpen(
                () -> {
                    if (mustKeep || accepts(topic, message)) {
                        queues.publish(message, List.of(topic.stream()), respond, sequence);
                    } else {
                        respond.onPublishOutcome(sequence, PublishOutcome.REJECTED);
                    }
                });
    }

    /// Fails without any effect if a topic rejects one of the messages.
    void commit(Transaction transaction, Consumer<Boolean> done) {
        Map<Long, Route> used = new LinkedHashMap<>();
        transaction.publishes().stream()
                .flatMap(StagingPublisher::topicsOf)
                .forEach(topic -> used.computeIfAbsent(topic.stream().id(), _ -> acquire(topic)));
        Consumer<Boolean> respond =
                success -> forAll(used.values(), Route::release, () -> done.accept(success));
        forAll(
                used.values(),
                Route::whenOpen,
                () -> {
                    if (transaction.publishes().stream()
                            .allMatch(
                                    each ->
                                            topicsOf(each)
                                                    .allMatch(
                                                            topic ->
                                                                    accepts(
                                                                            topic,
                                                                            each.message())))) {
                        queues.commit(transaction, respond);
                    } else {
                        respond.accept(false);
                    }
                });
    }

    /// Stops notifying listeners. `then` runs when all waiting messages have been sent.
    void close(Runnable then) {
        closed = true;
        routes.values().forEach(Route::respondToAll);
        forAll(routes.values(), Route::whenOpen, then);
    }

    private static Stream<TopicBackedStream> topicsOf(Transaction.PendingPublish publish) {
        return publish.targets().stream().map(TopicBackedStream::of).filter(Objects::nonNull);
    }

    private static void forAll(
            Collection<Route> all, BiConsumer<Route, Runnable> step, Runnable then) {
        CompletionCountdown countdown = new CompletionCountdown(then);
        List.copyOf(all).forEach(route -> step.accept(route, countdown.addTask()));
        countdown.countDown();
    }

    private boolean accepts(TopicBackedStream topic, OutgoingMessage message) {
        return streams.records() instanceof TopicRecordAccess access
                && access.spec(topic.topic()) instanceof TopicSpec spec
                && topic.accepts(access, spec, TopicRecordMapper.toRecord(message, 0));
    }

    private Route acquire(TopicBackedStream topic) {
        boolean isNew = !isStaging(topic.stream());
        Route route = routes.computeIfAbsent(topic.stream().id(), _ -> new Route(topic.stream()));
        route.users++;
        if (isNew || route.isOpen && streams.writer().spec(topic.stream()) == null) {
            route.open();
        }
        return route;
    }

    /// The publishes and commits in flight to one stream.
    private final class Route {
        private final QueueView stream;
        private final ArrayDeque<Runnable> awaitingOpen = new ArrayDeque<>();
        private final List<Runnable> awaitingTopic = new ArrayList<>();
        private boolean isOpen;
        private boolean isChecking;
        private int users;

        Route(QueueView stream) {
            this.stream = stream;
        }

        /// Waits for the topic, and for the direct publishes that staged ones could overtake.
        void open() {
            isOpen = false;
            Runnable afterTopic = () -> direct.whenIdle(stream.id(), this::onOpened);
            if (streams.writer().spec(stream) == null) {
                streams.writer().ensureTopic(stream, () -> executor.execute(afterTopic));
            } else {
                afterTopic.run();
            }
        }

        private void onOpened() {
            isOpen = true;
            while (awaitingOpen.poll() instanceof Runnable next) {
                next.run();
            }
            queues.flush();
        }

        void whenOpen(Runnable work) {
            if (isOpen) {
                work.run();
            } else {
                awaitingOpen.add(work);
            }
        }

        /// Ends an operation once the leader has moved its messages. One request covers many operations.
        void release(Runnable respond) {
            if (closed) {
                respond.run();
                return;
            }
            awaitingTopic.add(respond);
            if (!isChecking) {
                isChecking = true;
                executor.execute(this::check);
            }
        }

        /// A closed session gets no more responses from the leader.
        void respondToAll() {
            awaitingTopic.forEach(executor::execute);
            awaitingTopic.clear();
        }

        private void check() {
            int covered = awaitingTopic.size();
            if (closed) {
                return;
            }
            queues.inspect(
                    stream,
                    stats -> onChecked(covered, stats.ready() == 0),
                    _ -> onChecked(covered, false));
        }

        private void onChecked(int covered, boolean isEmpty) {
            if (closed) {
                return;
            }
            List<Runnable> responses = List.copyOf(awaitingTopic.subList(0, covered));
            awaitingTopic.subList(0, covered).clear();
            users -= covered;
            if (users == 0 && isEmpty) {
                routes.remove(stream.id());
            }
            isChecking = !awaitingTopic.isEmpty();
            if (isChecking) {
                executor.execute(this::check);
            }
            responses.forEach(Runnable::run);
        }
    }
}
