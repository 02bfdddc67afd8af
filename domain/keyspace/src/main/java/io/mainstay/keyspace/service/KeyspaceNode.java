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
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.ConnectionQuery;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.api.KeyspaceStats.DatabaseStats;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.state.MemorySettings;
import io.mainstay.keyspace.view.ClusterClients;
import io.mainstay.keyspace.view.Database;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Implements [KeyspaceService], and holds what the sessions of one node share. The node has no
/// replica until a client of any node first needs one.
final class KeyspaceNode implements KeyspaceService {
    /// Outlasts an election.
    private static final long ISOLATED_NANOS = TimeUnit.SECONDS.toNanos(5);

    final KeyspaceHost host;
    final BlockedClients blocked;
    final ChannelTable channels;
    final TrackingTable tracking;
    final NodeQueries queries;
    final KeyspaceCommand.NodeRun run;
    final SubscriberReplicator subscribers = new SubscriberReplicator(this);
    final PopTicketTracker tickets = new PopTicketTracker(this);

    /// For pending commands, open transactions and watches.
    final MemoryPool buffers;

    private final Clock clock;
    private final ReadBarrier barrier;
    private final LongAdder expiredKeys = new LongAdder();
    private final Map<DatabaseId, Long> evictedKeys = new ConcurrentHashMap<>();
    private volatile BooleanSupplier isMonitored = () -> false;
    private volatile @Nullable KeyspaceReplica replica;
    private volatile @Nullable DigestVerifier verifier;

    private volatile long leaderSeenAt;

    /// False after a restart or a partition, until the replica knows the current master.
    private volatile boolean isCaughtUp;

    private final AtomicBoolean isCatchingUp = new AtomicBoolean();

    KeyspaceNode(KeyspaceHost host) {
        this.host = host;
        clock = host.platform().clock();
        blocked = new BlockedClients(clock);
        MemoryTree memory = host.platform().memory();
        channels =
                new ChannelTable(
                        memory.pool(PoolKind.REDIS_SUBSCRIPTIONS),
                        memory.pool(PoolKind.REDIS_MESSAGES));
        run = new KeyspaceCommand.NodeRun(host.rpc().transport().self(), host.newSecret());
        tracking = new TrackingTable(this, memory.pool(PoolKind.REDIS_SUBSCRIPTIONS));
        queries = new NodeQueries(this);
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
        host.rpc().serve(NodeProber.IS_HEALTHY, (_, _, done) -> done.accept(isHealthy()));
        queries.start();
        service.start(runtime);
        service.onReplica(this::attach);
        service.onLeader(term -> KeyspaceLeader.start(term, host));
        isCaughtUp = replica == null;
        runtime.every(ServiceRuntime.TICK, this::tick);
    }

    private AutoCloseable attach(Replica<KeyspaceMachine, CommandOutcome> hosted) {
        KeyspaceReplica attached =
                new KeyspaceReplica(
                        hosted.group(), hosted.machine(), clock, host::sharedLimitBytes);
        DigestVerifier digests = new DigestVerifier(attached, host);
        hosted.machine().reportScriptCallsWhile(() -> isMonitored.getAsBoolean());
        hosted.machine()
                .observe(
                        effects -> {
                            expiredKeys.add(effects.expiredKeys());
                            effects.evictedKeys()
                                    .forEach(
                                            (database, count) ->
                                                    evictedKeys.merge(database, count, Long::sum));
                            if (effects.hasSkippedEntries()) {
                                attached.loadedMs = attached.group.timeMs();
                            }
                            effects.internalErrors().forEach(KeyspaceReplica::logInternalError);
                            attached.limitReplayTime(effects.totalSteps());
                            digests.onApplied(effects);
                            channels.onApplied(effects);
                            tracking.onApplied(effects);
                            blocked.onApplied(attached, effects);
                        });
        hosted.every(Duration.ofSeconds(1), digests::tick);
        verifier = digests;
        replica = attached;
        // Drops the clients of the previous run before the first write of this one.
        tickets.tick(attached);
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
        if (!isHealthy()) {
            isCaughtUp = false;
        } else if (present != null) {
            maintain(present);
        }
        if (isDiverged() || now - leaderSeenAt > WithoutQuorum.RETRY.timeout().toNanos()) {
            // These clients would wait in vain, while other nodes could serve them.
            blocked.failAll(isDiverged() ? ClusterErrors.DIVERGED : ClusterErrors.NO_QUORUM);
            String reason = "this node does not follow the keyspace's leader";
            Runnable drop =
                    () -> {
                        channels.dropSubscribers(_ -> true, reason);
                        tracking.forEach(tracker -> tracker.queue.onLost(reason));
                    };
            replica().group.execute(drop, drop);
        }
    }

    private void maintain(KeyspaceReplica present) {
        if (!isCaughtUp && !isCatchingUp.getAndSet(true)) {
            barrier.await(
                    freshness -> {
                        isCaughtUp = freshness == ReadBarrier.Freshness.CURRENT;
                        isCatchingUp.set(false);
                    });
        }
        if (present.view().clients().hasLevel6()) {
            tickets.tick(present);
            subscribers.tick(present);
            present.reads.flush(present);
        }
    }

    private boolean isHealthy() {
        return !isDiverged() && clock.nanoTime() - leaderSeenAt < ISOLATED_NANOS;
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
                            CommandOutcome outcome = local.read(command, false);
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
                evictedKeys.values().stream().mapToLong(Long::longValue).sum(),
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
        if (policy.tracksUsage() && !host.hasLevel6()) {
            return error(
                    "the policy "
                            + policy.externalName()
                            + " is unavailable until the upgrade is complete: run 'mainstay cluster finalize'");
        }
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
        ClusterClients clients = view().clients();
        if (!clients.hasLevel6()) {
            return channels.counts(namespace, kind);
        }
        Map<String, Integer> counts = new LinkedHashMap<>();
        clients.subscribers()
                .rowsOf(namespace, kind)
                .forEach(row -> counts.merge(Bytes.latin1(row.name()), row.count(), Integer::sum));
        return counts;
    }

    @Override
    public int subscriberCount(String namespace, SubscriptionKind kind, byte[] name) {
        ClusterClients clients = view().clients();
        return clients.hasLevel6()
                ? clients.subscribers().count(namespace, kind, name)
                : channels.subscribersOf(new ChannelTable.Name(namespace, kind, new Bytes(name)));
    }

    @Override
    public int master() {
        ClusterClients clients = view().clients();
        if (!isCaughtUp) {
            return -1;
        }
        return clients.hasLevel6() ? clients.master() : leader();
    }

    @Override
    public boolean predatesRoles() {
        return view().isInitialized() ? view().clients().predatesRoles() : !host.hasLevel6();
    }

    @Override
    public int maxRequestBytes() {
        KeyspaceState view = view();
        if (!view.isInitialized()) {
            return Budget.maxRequestBytes(host.hasLevel6() ? host.heapBytes() : 0);
        }
        return Budget.maxRequestBytes(
                view.clients().hasLevel6() ? view.memory().smallestHeapBytes() : 0);
    }

    @Override
    public long evictedKeys(String namespace, int database) {
        return evictedKeys.getOrDefault(new DatabaseId(namespace, database), 0L);
    }

    @Override
    public CompletableFuture<List<String>> queryConnections(ConnectionQuery query) {
        return queries.connections(query);
    }

    @Override
    public void serveConnections(
            Function<ConnectionQuery, CompletableFuture<ConnectionQuery.Page>> handler) {
        queries.handler = handler;
    }

    @Override
    public void reportScriptCallsWhile(BooleanSupplier condition) {
        isMonitored = condition;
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
