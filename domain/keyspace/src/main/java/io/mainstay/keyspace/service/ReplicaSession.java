package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.api.TrackingOptions;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// A session at this node's replica of one raft group, for one epoch of its namespace.
final class ReplicaSession implements SessionBackend {
    private final KeyspaceNode node;
    private final String namespace;
    private final KeyspaceSession.Listener listener;
    private final SessionPipeline pipeline;
    private final ChannelSubscriber subscriber;
    private @Nullable KeyTracker tracker;

    /// @param onMoved see [SessionPipeline]; it must close this session
    ReplicaSession(
            KeyspaceNode node,
            String namespace,
            long epoch,
            Executor loop,
            KeyspaceSession.Listener listener,
            Consumer<List<SessionOperation>> onMoved) {
        this.node = node;
        this.namespace = namespace;
        this.listener = listener;
        this.pipeline =
                new SessionPipeline(
                        node,
                        namespace,
                        epoch,
                        loop,
                        listener,
                        pending -> {
                            boolean hasLostMessages = isListening();
                            onMoved.accept(pending);
                            if (hasLostMessages) {
                                listener.onMessagesLost(ClusterErrors.KEYS_MOVED);
                            }
                        });
        this.subscriber = new ChannelSubscriber(namespace, node, pipeline, listener);
    }

    /// Whether the client expects messages or invalidations.
    boolean isListening() {
        return tracker != null || subscriber.hasSubscriptions();
    }

    @Override
    public void add(SessionOperation operation) {
        IntFunction<ShardRequest> request = operation.request;
        if (request != null) {
            prepareLocalRead(operation, request);
        } else if (tracker != null && operation.isCached) {
            track(operation, tracker);
        }
        pipeline.add(operation);
    }

    private void prepareLocalRead(SessionOperation operation, IntFunction<ShardRequest> request) {
        operation.query =
                (database, done) -> {
                    KeyspaceState view = node.view();
                    if (view.epochOf(namespace) != pipeline.epoch) {
                        done.accept(CommandOutcome.MOVED.reply());
                        return;
                    }
                    switch (request.apply(database)) {
                        case ShardRequest.Watch watch -> done.accept(watch(view, watch));
                        case ShardRequest.IdleTime(int number, byte[] key) ->
                                node.queries.idleTime(
                                        node.replica(),
                                        view,
                                        new NodeQueries.KeyName(namespace, number, key),
                                        done);
                        default -> done.accept(Reply.OK);
                    }
                };
    }

    private Reply watch(KeyspaceState view, ShardRequest.Watch watch) {
        Execution execution =
                node.replica()
                        .preview(
                                view.keyspace(),
                                new DatabaseId(namespace, watch.database()),
                                false,
                                view.timeMs());
        List<Reply> numbers = new ArrayList<>(List.of(Reply.of(watch.database())));
        watch.keys().forEach(key -> numbers.add(Reply.of(execution.watch(watch.database(), key))));
        return new Reply.Array(numbers);
    }

    /// Registers the keys of reads each time that the operation starts.
    private static void track(SessionOperation operation, KeyTracker tracker) {
        operation.tracker = tracker;
        IntFunction<KeyspaceCommand> command = Objects.requireNonNull(operation.command);
        operation.command =
                database -> {
                    Execute execute = (Execute) command.apply(database);
                    for (int i = 0; i < execute.invocations().size(); i++) {
                        CommandSpec spec = operation.specs.get(i);
                        if (spec.isRead()) {
                            spec.keys()
                                    .keysOf(execute.invocations().get(i).toArray())
                                    .forEach(tracker::beforeRead);
                        }
                    }
                    return execute;
                };
    }

    @Override
    public NamespaceDescription descriptionOf(Reply described) {
        return new ReplicaDescription(node, namespace);
    }

    @Override
    public boolean subscribe(SubscriptionKind kind, byte[] name) {
        boolean hasRoom = subscriber.subscribe(kind, new Bytes(name));
        dropIfMoved();
        return hasRoom;
    }

    /// A move after the read barrier has dropped only the earlier subscribers.
    private void dropIfMoved() {
        if (subscriber.hasMoved()) {
            subscriber.onLost(ClusterErrors.KEYS_MOVED);
        }
    }

    @Override
    public void unsubscribe(SubscriptionKind kind, byte[] name) {
        subscriber.unsubscribe(kind, new Bytes(name));
    }

    @Override
    public void replicateSubscriptions(Consumer<Reply> done) {
        subscriber.replicate(done);
    }

    @Override
    public boolean setTracking(@Nullable TrackingOptions options) {
        if (options == null) {
            if (tracker != null) {
                tracker.close();
                tracker = null;
            }
            return true;
        }
        if (tracker == null) {
            tracker = new KeyTracker(node.tracking, subscriber, pipeline, listener);
            pipeline.onWritten = tracker::onOwnWrite;
        }
        boolean hasRoom = tracker.configure(options);
        dropIfMoved();
        return hasRoom;
    }

    @Override
    public int database() {
        return pipeline.database();
    }

    @Override
    public boolean isBlocked() {
        return pipeline.isBlocked();
    }

    @Override
    public boolean unblock(@Nullable Reply error) {
        return pipeline.unblock(error);
    }

    @Override
    public boolean hasCapacity() {
        return pipeline.hasCapacity();
    }

    @Override
    public void resume() {
        pipeline.advance();
    }

    void runOnLoop(Runnable task) {
        pipeline.runOnLoop(task);
    }

    @Override
    public void close() {
        setTracking(null);
        subscriber.close();
        pipeline.close();
    }
}
