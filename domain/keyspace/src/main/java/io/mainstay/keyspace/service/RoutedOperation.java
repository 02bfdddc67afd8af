package io.mainstay.keyspace.service;

import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The progress of an operation of a [RoutingSession] at its shards. Confined to the event loop.
final class RoutedOperation {
    private static final long RETRY_NANOS = ReadBarrier.WithoutQuorum.RETRY.timeout().toNanos();

    final SessionOperation operation;

    /// The messages and invalidations that followed its reply from a shard, and must follow it to the client.
    final List<ShardEvent> followers = new ArrayList<>(0);

    /// Set once it is final.
    @Nullable Reply reply;

    List<ShardEvent.Call> scriptCalls = List.of();

    /// The link that awaits the fate of the reply's elements.
    @Nullable ShardLink deliveryLink;

    /// The reply that `CLIENT UNBLOCK` has asked for.
    @Nullable Reply unblockReply;

    boolean isFence;

    /// The heap of replies and followers that wait for earlier operations.
    long heldBytes;

    private final Map<Integer, Reply> repliesByGroup = new TreeMap<>();
    private Function<List<Reply>, Reply> merger = List::getFirst;
    private int pendingShards;
    private boolean isRejected;
    private boolean spansShards;
    private @Nullable Long retryingSince;

    RoutedOperation(SessionOperation operation) {
        this.operation = operation;
        if (operation.kind == SessionOperation.Kind.LOCAL
                && operation.outcome instanceof CommandOutcome known) {
            reply = known.reply();
        }
    }

    boolean isWrite() {
        return operation.kind == SessionOperation.Kind.WRITE;
    }

    ShardRequest request(int database, Clock clock) {
        if (operation.request != null) {
            return operation.request.apply(database);
        }
        long waitedMs =
                operation.blockedAtNanos == null
                        ? 0
                        : TimeUnit.NANOSECONDS.toMillis(
                                clock.nanoTime() - operation.blockedAtNanos);
        return new ShardRequest.Run(
                HashSlots.ANY,
                operation.touchesKeys,
                operation.isCached,
                waitedMs,
                (KeyspaceCommand.OnNamespace) operation.commandFor(database));
    }

    /// Starts an attempt, and returns the shards that need the request.
    List<Shard> start(SlotRouter.Route route) {
        // Loading or deleting a library twice fails. Everything else on several shards is
        // repeatable.
        if (!isWrite()
                || operation.specs.isEmpty()
                || !operation.specs.getFirst().name().startsWith("function|")
                || route.shards().isEmpty()) {
            repliesByGroup.clear();
        }
        List<Shard> shards =
                repliesByGroup.isEmpty()
                        ? route.shards()
                        : route.shards().stream()
                                .filter(shard -> !repliesByGroup.containsKey(shard.group()))
                                .toList();
        merger = route.merger();
        pendingShards = shards.size();
        spansShards |= pendingShards > 1;
        isRejected = false;
        completeIfAnswered();
        return shards;
    }

    void onReply(int group, Reply part) {
        repliesByGroup.put(group, part);
        pendingShards--;
        completeIfAnswered();
    }

    /// Records that a shard has not run it.
    void onRejected() {
        pendingShards--;
        isRejected = true;
    }

    private void completeIfAnswered() {
        if (pendingShards > 0 || isRejected) {
            return;
        }
        for (Reply part : repliesByGroup.values()) {
            if (part instanceof Reply.Failure) {
                fail(part);
                return;
            }
        }
        reply = merger.apply(List.copyOf(repliesByGroup.values()));
    }

    private void fail(Reply error) {
        reply = spansShards && isWrite() ? ClusterErrors.ofPartialWrite(error) : error;
    }

    void onBlocked() {
        retryingSince = null;
    }

    /// Starts the timeout for retries unless it is running, and returns the time since.
    long onDelayed(long nowNanos) {
        retryingSince = Objects.requireNonNullElse(retryingSince, nowNanos);
        return nowNanos - retryingSince;
    }

    /// Sets the reply of an operation that should not be tried again.
    void giveUpIfDue(long nowNanos) {
        if (reply == null && unblockReply != null) {
            reply = unblockReply;
        } else if (reply == null && onDelayed(nowNanos) > RETRY_NANOS) {
            fail(CommandOutcome.MOVED.reply());
        }
    }
}
