package io.mainstay.keyspace.service;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.ScriptCall;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.api.TrackingOptions;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.ReplySize;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Sends a session's operations to the shards of its namespace, and replies in order.
///
/// All requests in flight use one placement. When a link ends or the directory changes, the session
/// is *stale*: it awaits those requests, closes its links, and repeats the rejected ones in order. A shard
/// that rejects a request rejects all later ones, so the operations on a key stay in order.
final class RoutingSession implements SessionBackend {
    private static final int MAX_OPERATIONS = 1024;
    private static final long MAX_BYTES = 1 << 20;

    /// A new subscriber waits this long for a move that would disconnect it.
    private static final long PLACEMENT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Reply DROPPED =
            new Reply.Failure(
                    "UNKNOWN the command was applied, but its reply was dropped: too many replies wait for a moving shard");

    private final ShardConnector connector;
    private final Clock clock;
    private final MemoryPool buffers;
    private final Executor eventLoop;
    private final KeyspaceSession.Listener listener;
    private final RoutedSubscriptions subscriptions;
    private final ArrayDeque<RoutedOperation> waiting = new ArrayDeque<>();
    private final ArrayDeque<RoutedOperation> started = new ArrayDeque<>();
    private final Map<Integer, ShardClient> shards = new TreeMap<>();
    private NamespacePlacement placement;
    private @Nullable ShardClient blockedAt;
    private int database;
    private long bytes;
    private long heldBytes;

    /// The requests without a reply.
    private int inFlight;

    private int failures;
    private boolean isDelivering;
    private boolean isStale;
    private boolean isBackingOff;
    private boolean hasPausedShards;
    private boolean isAdvancing;
    private boolean isThrottled;
    private boolean isClosed;

    RoutingSession(
            ShardConnector connector,
            String namespace,
            int database,
            Executor eventLoop,
            KeyspaceSession.Listener listener) {
        this.connector = connector;
        this.clock = connector.home.clock;
        this.buffers = connector.home.buffers;
        this.placement = connector.directory.placementOf(namespace);
        this.database = database;
        this.eventLoop = eventLoop;
        this.listener = listener;
        this.subscriptions = new RoutedSubscriptions(listener);
    }

    @Override
    public void add(SessionOperation operation) {
        bytes += operation.bytes;
        buffers.add(operation.bytes);
        waiting.add(new RoutedOperation(operation));
        advance();
    }

    private void runOnLoop(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException _) {
            // The listener has stopped, and has closed the connection.
        }
    }

    private void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        try {
            boolean progressed = true;
            while (progressed) {
                progressed = emitFirst() || refreshIfStale() || startNext() || resumeShards();
            }
        } finally {
            isAdvancing = false;
        }
        if (isClosed
                && !isDelivering
                && (started.isEmpty()
                        ? waiting.isEmpty() || waiting.getFirst().operation.mayBlock
                        : started.getFirst().operation.mayBlock)) {
            closeLinks();
            Stream.concat(started.stream(), waiting.stream()).forEach(this::release);
            started.clear();
            waiting.clear();
        } else if (isThrottled && !isClosed && hasRoom()) {
            isThrottled = false;
            listener.onCapacity();
        }
    }

    private boolean startNext() {
        RoutedOperation next = waiting.peek();
        if (next == null
                || isStale
                || isBackingOff
                || isDelivering
                || (!started.isEmpty() && started.getLast().isFence)
                || (isClosed ? next.operation.mayBlock : !listener.isWritable())) {
            return false;
        }
        IntFunction<CommandOutcome> step = next.operation.step;
        if (next.reply == null && (step != null || next.operation.isFence) && !started.isEmpty()) {
            return false;
        }
        if (next.reply == null && step != null) {
            CommandOutcome outcome = step.apply(database);
            database = outcome.database() < 0 ? database : outcome.database();
            next.reply = outcome.reply();
        }
        return next.reply == null ? dispatch(next) : started.add(waiting.remove());
    }

    private boolean dispatch(RoutedOperation next) {
        NamespacePlacement current = connector.directory.placementOf(placement.namespace());
        if (current.version() != placement.version()
                && !current.shards().equals(placement.shards())) {
            isStale = true;
            return true;
        }
        placement = current;
        ShardRequest request = next.request(database, clock);
        SlotRouter.Route route =
                new SlotRouter(placement, connector, listener.redirector())
                        .route(request, next.operation.specs);
        if (route == null || awaitsPlacement(next, request)) {
            next.giveUpIfDue(clock.nanoTime());
            if (next.reply == null) {
                backOff();
            }
            return true;
        }
        next.isFence =
                next.operation.isFence
                        || route.shards().size() > 1
                        || (placement.isSplit() && route.slot() == HashSlots.ANY);
        if ((next.isFence && !started.isEmpty()) || wouldOvertake(route)) {
            return false;
        }
        started.add(waiting.remove());
        for (Shard shard : next.start(route)) {
            ShardClient client = shards.computeIfAbsent(shard.group(), _ -> new ShardClient(shard));
            inFlight++;
            client.pending.add(next);
            client.link.send(route.requestFor(shard));
        }
        return true;
    }

    private boolean awaitsPlacement(RoutedOperation next, ShardRequest request) {
        return request instanceof ShardRequest.Listen
                && !subscriptions.isActive()
                && connector.requestPlacement(placement)
                && next.onDelayed(clock.nanoTime()) < PLACEMENT_WAIT_NANOS;
    }

    /// Whether a request without keys, such as `PUBLISH`, could precede an earlier write to another shard.
    private boolean wouldOvertake(SlotRouter.Route route) {
        return route.slot() == HashSlots.NONE
                && !route.shards().isEmpty()
                && inFlight
                        > (shards.get(route.shards().getFirst().group()) instanceof ShardClient own
                                ? own.pending.size()
                                : 0);
    }

    private boolean refreshIfStale() {
        if (!isStale || inFlight > 0 || isDelivering) {
            return false;
        }
        isStale = false;
        closeLinks();
        while (started.pollLast() instanceof RoutedOperation last) {
            last.giveUpIfDue(clock.nanoTime());
            if (last.reply == null) {
                last.followers.clear();
            }
            waiting.addFirst(last);
        }
        long oldVersion = placement.version();
        placement = connector.directory.placementOf(placement.namespace());
        if (placement.version() != oldVersion) {
            failures = 0;
        } else if (failures++ > 0) {
            backOff();
        }
        subscriptions.onLinkEnded();
        return true;
    }

    private void backOff() {
        waiting.forEach(each -> each.onDelayed(clock.nanoTime()));
        isBackingOff = true;
        connector.retryLater(
                () ->
                        runOnLoop(
                                () -> {
                                    isBackingOff = false;
                                    advance();
                                }));
    }

    private void closeLinks() {
        shards.values().forEach(client -> client.link.send(new ShardRequest.Close()));
        shards.clear();
    }

    private boolean resumeShards() {
        if (!hasPausedShards) {
            return false;
        }
        hasPausedShards = false;
        boolean hasResumed = false;
        for (ShardClient client : List.copyOf(shards.values())) {
            if (client.isPaused && client.isWritable()) {
                client.isPaused = false;
                hasResumed = true;
                client.link.resume();
            }
        }
        return hasResumed;
    }

    private boolean emitFirst() {
        RoutedOperation first = started.peek();
        if (first == null || !(first.reply instanceof Reply reply)) {
            return false;
        }
        release(started.remove());
        if (isClosed) {
            if (first.deliveryLink != null) {
                first.deliveryLink.send(new ShardRequest.Delivered(false));
                waiting.forEach(this::release);
                waiting.clear();
            }
            return true;
        }
        if (!first.scriptCalls.isEmpty()) {
            listener.onScriptCalls(
                    first.scriptCalls.stream()
                            .map(
                                    call ->
                                            new ScriptCall(
                                                    call.script(),
                                                    call.database(),
                                                    call.invocation().toArray()))
                            .toList());
        }
        if (first.deliveryLink instanceof ShardLink link) {
            isDelivering = true;
            listener.deliver(
                    () -> first.operation.done.accept(reply),
                    isSent -> {
                        link.send(new ShardRequest.Delivered(isSent));
                        isDelivering = false;
                        advance();
                    });
        } else {
            first.operation.done.accept(reply);
        }
        first.followers.forEach(subscriptions::push);
        return true;
    }

    private void release(RoutedOperation done) {
        bytes -= done.operation.bytes;
        heldBytes -= done.heldBytes;
        buffers.release(done.operation.bytes + done.heldBytes);
        for (ShardClient client : shards.values()) {
            if (client.lastReplied == done) {
                client.lastReplied = null;
            }
        }
    }

    /// Counts what must wait for another shard, and returns false if there is no room for it.
    private boolean tryHold(RoutedOperation holder, long more) {
        if (heldBytes > Execution.MAX_REPLY_BYTES
                || (isStale && heldBytes > MAX_BYTES && buffers.isFull())) {
            return false;
        }
        holder.heldBytes += more;
        heldBytes += more;
        buffers.add(more);
        return true;
    }

    /// The session's end of one link.
    private final class ShardClient implements ShardLink.Client {
        private final int group;
        private final ShardLink link;
        private final ArrayDeque<RoutedOperation> pending = new ArrayDeque<>();

        /// Null once the client has that reply.
        private @Nullable RoutedOperation lastReplied;

        private boolean isPaused;

        ShardClient(Shard shard) {
            group = shard.group();
            link =
                    connector.open(
                            new ShardRequest.Open(group, placement.namespace(), shard.epoch()),
                            failures,
                            RoutingSession.this::runOnLoop,
                            this);
        }

        @Override
        public boolean isWritable() {
            boolean isWritable =
                    (isClosed || listener.isWritable())
                            && (heldBytes < MAX_BYTES || lastReplied == null || isStale);
            isPaused |= !isWritable;
            hasPausedShards |= isPaused;
            return isWritable;
        }

        @Override
        public void onEvent(ShardEvent event) {
            switch (event) {
                case ShardEvent.Replied replied -> onReplied(replied);
                case ShardEvent.Blocked(Invocation retry) -> {
                    pending.getFirst()
                            .operation
                            .onBlocked(database, retry.toArray(), clock.nanoTime());
                    pending.getFirst().onBlocked();
                    blockedAt = this;
                    listener.onBlocked();
                }
                case ShardEvent.Offer _ -> link.send(new ShardRequest.Accept());
                case ShardEvent.Ended(boolean isInDoubt) -> onEnded(isInDoubt);
                case ShardEvent.Message _, ShardEvent.Invalidated _, ShardEvent.MessagesLost _ ->
                        onPush(event);
            }
            advance();
        }

        private void onReplied(ShardEvent.Replied replied) {
            RoutedOperation answered = takePending();
            failures = 0;
            lastReplied = answered;
            answered.scriptCalls = replied.scriptCalls();
            answered.deliveryLink = replied.hasElements() ? link : null;
            if (answered.operation.isFence
                    && answered.operation.arguments == null
                    && answered.operation.command != null
                    && replied.reply() instanceof Reply.Array) {
                database = replied.database();
            }
            boolean hasRoom =
                    answered == started.peek()
                            || tryHold(answered, ReplySize.inHeap(replied.reply()));
            answered.onReply(group, hasRoom ? replied.reply() : DROPPED);
        }

        private RoutedOperation takePending() {
            inFlight--;
            blockedAt = null;
            return pending.remove();
        }

        private void onPush(ShardEvent event) {
            if (lastReplied == null) {
                subscriptions.push(event);
            } else if (tryHold(lastReplied, RoutedSubscriptions.bytesOf(event))) {
                lastReplied.followers.add(event);
            } else {
                subscriptions.push(
                        new ShardEvent.MessagesLost(
                                "too many messages are waiting for this subscriber"));
            }
        }

        private void onEnded(boolean isInDoubt) {
            isStale = true;
            // A repeated read could see a later write of its pipeline.
            boolean mayRepeat = !isInDoubt || pending.stream().noneMatch(RoutedOperation::isWrite);
            while (!pending.isEmpty()) {
                RoutedOperation unanswered = takePending();
                if (mayRepeat) {
                    unanswered.onRejected();
                } else {
                    unanswered.onReply(
                            group,
                            unanswered.isWrite()
                                    ? ClusterErrors.RELAY_UNKNOWN
                                    : ClusterErrors.RELAY_FAILED);
                }
            }
            subscriptions.onLinkEnded();
        }
    }

    @Override
    public NamespaceDescription descriptionOf(Reply described) {
        return CopiedDescription.decode(described);
    }

    @Override
    public boolean subscribe(SubscriptionKind kind, byte[] name) {
        subscriptions.change(kind, name, true);
        return true;
    }

    @Override
    public void unsubscribe(SubscriptionKind kind, byte[] name) {
        subscriptions.change(kind, name, false);
    }

    @Override
    public void replicateSubscriptions(Consumer<Reply> done) {
        add(subscriptions.takeChanges(done));
    }

    @Override
    public boolean setTracking(@Nullable TrackingOptions options) {
        if (subscriptions.setTracking(options) && options == null) {
            replicateSubscriptions(_ -> {});
        }
        return true;
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public boolean isBlocked() {
        return blockedAt != null;
    }

    @Override
    public boolean unblock(@Nullable Reply error) {
        if (!(blockedAt instanceof ShardClient client)) {
            return false;
        }
        client.pending.getFirst().unblockReply =
                Objects.requireNonNullElse(error, Reply.NULL_ARRAY);
        client.link.send(
                new ShardRequest.Unblock(
                        error instanceof Reply.Failure(String message) ? message : null));
        return true;
    }

    @Override
    public boolean hasCapacity() {
        boolean hasRoom = hasRoom();
        isThrottled |= !hasRoom;
        return hasRoom;
    }

    private boolean hasRoom() {
        return bytes == 0
                || (waiting.size() + started.size() < MAX_OPERATIONS
                        && bytes < MAX_BYTES
                        && !buffers.isFull());
    }

    @Override
    public void resume() {
        advance();
    }

    @Override
    public void close() {
        isClosed = true;
        subscriptions.close();
        advance();
    }
}
