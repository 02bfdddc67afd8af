package io.mainstay.keyspace.service;

import io.mainstay.common.Check;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.ScriptCall;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.state.CommandOutcome;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Serves the [ShardRequest]s of one client at a local replica. Confined to its loop unless noted.
final class ShardSession implements ShardLink, KeyspaceSession.Listener {
    private static final Reply NO_ROOM =
            new Reply.Failure(
                    "OOM subscription rejected: there are too many subscriptions or tracked prefixes");

    private final KeyspaceNode node;
    private final ShardLink.Client client;
    private final ReplicaSession session;
    private List<ShardEvent.Call> scriptCalls = List.of();
    private @Nullable SessionOperation blocking;
    private int pendingReplies;

    /// Receives the fate of popped elements; null if none are on their way.
    private @Nullable Consumer<Boolean> onDelivered;

    /// Sends those elements, while the client has not accepted them.
    private @Nullable Runnable offered;

    private boolean isRetiring;
    private boolean isClosed;

    ShardSession(
            KeyspaceNode node,
            String namespace,
            long epoch,
            Executor loop,
            ShardLink.Client client) {
        this.node = node;
        this.client = client;
        this.session = new ReplicaSession(node, namespace, epoch, loop, this, _ -> end());
        node.shardSessions.add(this);
    }

    @Override
    public void send(ShardRequest request) {
        if (isClosed || (isRetiring && !(request instanceof ShardRequest.Signal))) {
            return;
        }
        pendingReplies += request instanceof ShardRequest.Signal ? 0 : 1;
        switch (request) {
            case ShardRequest.Run run -> run(run);
            case ShardRequest.Watch _, ShardRequest.IdleTime _ -> read(request, this::reply);
            case ShardRequest.Describe(boolean withSubscribers) ->
                    read(
                            request,
                            passed ->
                                    reply(
                                            CopiedDescription.encode(
                                                    session.descriptionOf(passed),
                                                    withSubscribers)));
            case ShardRequest.Listen listen -> read(request, _ -> listen(listen));
            case ShardRequest.Unblock unblock -> {
                session.unblock(
                        unblock.error() == null ? null : new Reply.Failure(unblock.error()));
                session.resume();
            }
            case ShardRequest.Accept _ -> {
                Runnable send = Check.present(offered, "no elements are offered");
                offered = null;
                send.run();
            }
            case ShardRequest.Delivered(boolean isSent) -> {
                settleDelivery(isSent);
                endIfRetired();
            }
            case ShardRequest.Close _ -> close(false);
            case ShardRequest.Open _, ShardRequest.Credit _ -> resume();
        }
    }

    private void run(ShardRequest.Run run) {
        SessionOperation operation =
                SessionOperation.of(run.command(), run.touchesKeys(), this::reply);
        operation.slot = run.slot();
        operation.isCached = run.isCached();
        operation.waitedMs = run.waitedMs();
        operation.isRemote = client.isRemote();
        if (operation.isRemote
                && operation.bytes > ClientSession.GUARANTEED_BYTES
                && node.buffers.isFull()) {
            operation.outcome = CommandOutcome.of(ClusterErrors.NO_BUFFER);
        }
        blocking = operation.mayBlock ? operation : null;
        session.add(operation);
    }

    private void read(ShardRequest request, Consumer<Reply> then) {
        session.add(
                SessionOperation.ofRequest(
                        _ -> request,
                        0,
                        reply -> {
                            if (reply instanceof Reply.Failure) {
                                reply(reply);
                            } else {
                                then.accept(reply);
                            }
                        }));
    }

    private void listen(ShardRequest.Listen listen) {
        boolean hasRoom = session.setTracking(listen.tracking());
        for (ShardRequest.SubscriptionChange change : listen.changes()) {
            if (change.subscribes()) {
                hasRoom &= session.subscribe(change.kind(), change.name());
            } else {
                session.unsubscribe(change.kind(), change.name());
            }
        }
        Reply result = hasRoom ? Reply.oneIf(session.isListening()) : NO_ROOM;
        session.replicateSubscriptions(
                reply -> reply(reply instanceof Reply.Failure ? reply : result));
    }

    private void reply(Reply reply) {
        var replied =
                new ShardEvent.Replied(reply, session.database(), onDelivered != null, scriptCalls);
        scriptCalls = List.of();
        pendingReplies--;
        emit(replied);
        endIfRetired();
    }

    private void emit(ShardEvent event) {
        if (!isClosed) {
            client.onEvent(event);
        }
    }

    @Override
    public void deliver(Runnable send, Consumer<Boolean> done) {
        onDelivered = done;
        offered = send;
        emit(new ShardEvent.Offer());
    }

    private void settleDelivery(boolean isSent) {
        if (onDelivered != null) {
            onDelivered.accept(isSent);
            onDelivered = null;
        }
    }

    @Override
    public void onBlocked() {
        emit(
                new ShardEvent.Blocked(
                        ((Execute) Check.present(blocking, "no command may block").commandFor(0))
                                .invocations()
                                .getFirst()));
        if (isRetiring) {
            session.unblock(CommandOutcome.MOVED.reply());
        }
    }

    @Override
    public void onMessage(
            SubscriptionKind kind, byte @Nullable [] pattern, byte[] channel, byte[] message) {
        emit(new ShardEvent.Message(kind, pattern, channel, message));
    }

    @Override
    public void onMessagesLost(String reason) {
        emit(new ShardEvent.MessagesLost(reason));
    }

    @Override
    public void onInvalidated(List<Bytes> keys) {
        emit(new ShardEvent.Invalidated(keys));
    }

    @Override
    public void onScriptCalls(List<ScriptCall> calls) {
        scriptCalls =
                calls.stream()
                        .map(
                                call ->
                                        new ShardEvent.Call(
                                                call.script(),
                                                call.database(),
                                                Invocation.of(call.arguments())))
                        .toList();
    }

    /// The client's own node limits its pending requests.
    @Override
    public void onCapacity() {}

    @Override
    public boolean isWritable() {
        return client.isWritable();
    }

    @Override
    public void resume() {
        session.resume();
    }

    /// Completes the started requests, and then sends the client to another replica. Any thread.
    void retire() {
        session.runOnLoop(
                () -> {
                    if (!isRetiring) {
                        isRetiring = true;
                        session.unblock(CommandOutcome.MOVED.reply());
                        endIfRetired();
                    }
                });
    }

    private void endIfRetired() {
        if (isRetiring && pendingReplies == 0 && onDelivered == null) {
            end();
        }
    }

    private void end() {
        if (!isClosed) {
            close(false);
            client.onEvent(new ShardEvent.Ended(false));
        }
    }

    /// @param isLinkBroken whether the client may have received elements without confirming it
    void close(boolean isLinkBroken) {
        if (!isClosed) {
            isClosed = true;
            settleDelivery(isLinkBroken && offered == null);
            session.close();
            node.shardSessions.remove(this);
        }
    }
}
