package io.mainstay.keyspace.service;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.kernel.runtime.ReadBarrier.WithoutQuorum;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.api.KeyspaceStats.DatabaseStats;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.state.MemorySettings;
import io.mainstay.keyspace.view.Database;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Implements [KeyspaceService], and holds what the sessions of one node share. The node has no
/// replica until a client of any node first needs one.
final class KeyspaceNode implements KeyspaceService {
    final KeyspaceHost host;
    final BlockedClients blocked;
    final ChannelTable channels;

    /// For pending commands, open transactions and watches.
    final MemoryPool buffers;

    private final Clock clock;
    private final ReadBarrier barrier;
    private final LongAdder expiredKeys = new LongAdder();
    private final LongAdder evictedKeys = new LongAdder();
    private volatile @Nullable KeyspaceReplica replica;
    private volatile @Nullable DigestVerifier verifier;

    /// Confined to the timer thread.
    private long leaderSeenAt;

    KeyspaceNode(KeyspaceHost host) {
        this.host = host;
        clock = host.platform().clock();
        blocked = new BlockedClients(clock);
        MemoryTree memory = host.platform().memory();
        channels =
                new ChannelTable(
                        memory.pool(PoolKind.REDIS_SUBSCRIPTIONS),
                        memory.pool(PoolKind.REDIS_MESSAGES));
        buffers = memory.pool(PoolKind.REDIS_COMMANDS);
        barrier =
                new ReadBarrier(
                        WithoutQuorum.RETRY,
                        () ->
                                servingReplica() instanceof KeyspaceReplica serving
                                        ? serving.group
                                        : null,
                        clock);
        leaderSeenAt = clock.nanoTime();
    }

    void start(ReplicatedService<KeyspaceMachine, CommandOutcome> service, ServiceRuntime runtime) {
        host.rpc().serve(KeyspaceLeader.HEAP, (_, _, done) -> done.accept(host.heapBytes()));
        service.start(runtime);
        service.onReplica(this::attach);
        service.onLeader(term -> KeyspaceLeader.start(term, host));
        runtime.every(ServiceRuntime.TICK, this::tick);
    }

    private AutoCloseable attach(Replica<KeyspaceMachine, CommandOutcome> hosted) {
        KeyspaceReplica attached =
                new KeyspaceReplica(
                        hosted.group(), hosted.machine(), clock, host::sharedLimitBytes);
        DigestVerifier digests = new DigestVerifier(attached, host);
        hosted.machine()
                .observe(
                        effects -> {
                            expiredKeys.add(effects.expiredKeys());
                            evictedKeys.add(effects.evictedKeys());
                            effects.internalErrors().forEach(KeyspaceReplica::logInternalError);
                            attached.limitReplayTime(effects.totalSteps());
                            digests.onApplied(effects);
                            channels.onApplied(effects);
                            blocked.onApplied(attached, effects);
                        });
        hosted.every(Duration.ofSeconds(1), digests::tick);
        verifier = digests;
        replica = attached;
        return LeaderContext.NOTHING_TO_CLOSE;
    }

    private void tick() {
        barrier.tick();
        KeyspaceReplica present = replica;
        if (present == null && barrier.hasWaiters()) {
            host.requestGroup();
        }
        blocked.expire();
        long now = clock.nanoTime();
        if (present == null || present.group.hasLiveLeader()) {
            leaderSeenAt = now;
        }
        if (isDiverged() || now - leaderSeenAt > WithoutQuorum.RETRY.timeout().toNanos()) {
            // These clients would wait in vain, while other nodes could serve them.
            blocked.failAll(isDiverged() ? ClusterErrors.DIVERGED : ClusterErrors.NO_QUORUM);
            Runnable drop =
                    () ->
                            channels.dropSubscribers(
                                    _ -> true, "this node does not follow the keyspace's leader");
            replica().group.execute(drop, drop);
        }
    }

    private boolean isDiverged() {
        DigestVerifier digests = verifier;
        return digests != null && digests.isDiverged();
    }

    List<String> divergences() {
        DigestVerifier digests = verifier;
        return digests == null ? List.of() : digests.findings();
    }

    /// Returns the replica if it takes commands; otherwise use [#awaitCurrent].
    @Nullable KeyspaceReplica servingReplica() {
        KeyspaceReplica present = replica;
        return present != null && present.view().isInitialized() && !isDiverged() ? present : null;
    }

    /// Returns the replica, to a caller that has seen it serve.
    KeyspaceReplica replica() {
        return Check.present(replica, "this node has no replica of the keyspace");
    }

    KeyspaceState view() {
        KeyspaceReplica present = replica;
        return present == null ? KeyspaceState.INITIAL : present.view();
    }

    /// Passes the read barrier, and calls `done` on any thread with `OK` or an error.
    void awaitCurrent(Consumer<Reply> done) {
        if (replica == null && !host.isFinalized()) {
            done.accept(ClusterErrors.NOT_FINALIZED);
        } else if (isDiverged()) {
            done.accept(ClusterErrors.DIVERGED);
        } else {
            host.requestGroup();
            barrier.await(
                    freshness ->
                            done.accept(
                                    freshness == ReadBarrier.Freshness.CURRENT
                                            ? Reply.OK
                                            : timeoutError()));
        }
    }

    private Reply timeoutError() {
        return leader() < 0 ? ClusterErrors.NO_QUORUM : ClusterErrors.NOT_CURRENT;
    }

    private CompletableFuture<Reply> whenCurrent(Supplier<CompletableFuture<Reply>> action) {
        CompletableFuture<Reply> passed = new CompletableFuture<>();
        awaitCurrent(passed::complete);
        return passed.thenCompose(reply -> reply instanceof Reply.Failure ? passed : action.get());
    }

    private CompletableFuture<Reply> write(KeyspaceCommand command, boolean mayUseDiskReserve) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        replica()
                .write(
                        new CommandBatcher.Chain(),
                        command,
                        mayUseDiskReserve,
                        outcome -> reply.complete(outcome.reply()));
        return reply;
    }

    private static CompletableFuture<Reply> error(String message) {
        return CompletableFuture.completedFuture(new Reply.Failure("ERR " + message));
    }

    @Override
    public KeyspaceSession openSession(
            String namespace, Executor loop, KeyspaceSession.Listener listener) {
        return new ClientSession(this, namespace, loop, listener);
    }

    @Override
    public CompletableFuture<Reply> execute(
            String namespace, int database, List<byte[][]> commands, Executor executor) {
        if (!isDatabase(database)) {
            return error("DB index is out of range");
        }
        List<CommandSpec> specs = new ArrayList<>();
        for (byte[][] arguments : commands) {
            CommandSpec spec = RedisCommands.find(arguments);
            if (spec == null) {
                return CompletableFuture.completedFuture(RedisCommands.rejection(arguments));
            }
            specs.add(spec);
        }
        var command =
                new KeyspaceCommand.Execute(
                        namespace,
                        database,
                        false,
                        false,
                        host.quotaBytes(namespace),
                        true,
                        List.of(),
                        commands.stream().map(KeyspaceCommand.Invocation::of).toList());
        return whenCurrent(
                () ->
                        specs.stream().allMatch(CommandSpec::isRead)
                                ? read(command, executor)
                                : write(
                                        command,
                                        specs.stream().allMatch(SessionOperation::addsNoData)));
    }

    private CompletableFuture<Reply> read(KeyspaceCommand.Execute command, Executor executor) {
        return CompletableFuture.completedFuture(replica())
                .thenComposeAsync(
                        local -> {
                            CommandOutcome outcome = local.read(command);
                            return outcome == null
                                    ? write(command, true)
                                    : CompletableFuture.completedFuture(outcome.reply());
                        },
                        executor);
    }

    private static boolean isDatabase(int number) {
        return number >= 0 && number < RedisCommands.DATABASES;
    }

    @Override
    public KeyspaceStats localStats() {
        KeyspaceReplica present = replica;
        KeyspaceState view = view();
        Set<DatabaseId> ids = new TreeSet<>(view.memory().policies().keySet());
        for (String namespace : view.keyspace().namespaceNames()) {
            IntStream.range(0, RedisCommands.DATABASES)
                    .mapToObj(number -> new DatabaseId(namespace, number))
                    .filter(id -> id.in(view.keyspace()).size() > 0)
                    .forEach(ids::add);
        }
        return new KeyspaceStats(
                view.keyspace().usedBytes(),
                Math.min(
                        host.sharedLimitBytes(),
                        view.isInitialized()
                                ? view.memory().maxBytes()
                                : host.heapBytes() / MemorySettings.HEAP_PER_AUTOMATIC_LIMIT),
                view.memory().configuredBytes() == 0,
                ids.stream().map(id -> statsOf(id, view)).toList(),
                expiredKeys.sum(),
                evictedKeys.sum(),
                present == null ? 0 : present.hits.sum(),
                present == null ? 0 : present.misses.sum(),
                blocked.size());
    }

    private static DatabaseStats statsOf(DatabaseId id, KeyspaceState view) {
        Database database = id.in(view.keyspace());
        return new DatabaseStats(
                id.namespace(),
                id.number(),
                database.size(),
                database.expiringCount(),
                database.usedBytes(),
                view.memory().policyOf(id));
    }

    /// Like [#whenCurrent], but returns `OK` instead of creating the raft group.
    private CompletableFuture<Reply> ifCreated(Supplier<CompletableFuture<Reply>> action) {
        return host.groupExists()
                .thenCompose(
                        exists ->
                                exists
                                        ? whenCurrent(action)
                                        : CompletableFuture.completedFuture(Reply.OK))
                .exceptionally(_ -> ClusterErrors.NO_QUORUM);
    }

    @Override
    public CompletableFuture<KeyspaceStats> stats() {
        return ifCreated(() -> CompletableFuture.completedFuture(Reply.OK))
                .thenCompose(
                        reply ->
                                reply instanceof Reply.Failure(String message)
                                        ? CompletableFuture.failedFuture(new IOException(message))
                                        : CompletableFuture.completedFuture(localStats()));
    }

    @Override
    public CompletableFuture<Reply> setMemoryLimit(long bytes) {
        return whenCurrent(
                () -> {
                    long max = view().memory().smallestHeapBytes() / 3;
                    return bytes < 0 || bytes > max
                            ? error(
                                    "invalid memory limit %d (allowed: 0 to %d bytes, a third of the smallest heap)"
                                            .formatted(bytes, max))
                            : write(new KeyspaceCommand.SetLimit(false, bytes), true);
                });
    }

    @Override
    public CompletableFuture<Reply> setEvictionPolicy(
            String namespace, int database, EvictionPolicy policy) {
        return isDatabase(database)
                ? whenCurrent(
                        () ->
                                write(
                                        new KeyspaceCommand.SetPolicy(namespace, database, policy),
                                        true))
                : error("DB index is out of range");
    }

    @Override
    public CompletableFuture<Reply> removeNamespace(String namespace) {
        return ifCreated(() -> write(new KeyspaceCommand.RemoveNamespace(namespace), true));
    }

    @Override
    public Map<String, Integer> subscriberCounts(String namespace, SubscriptionKind kind) {
        return channels.counts(namespace, kind);
    }

    @Override
    public int leader() {
        RaftGroup group = groupOrMeta();
        return !isDiverged() && (group.hasLiveLeader() || group.isReadableNow())
                ? group.status().leader()
                : -1;
    }

    @Override
    public int syncedReplicas() {
        return groupOrMeta().status().voters().size() / 2;
    }

    private RaftGroup groupOrMeta() {
        return view().isInitialized() ? replica().group : host.meta();
    }
}
