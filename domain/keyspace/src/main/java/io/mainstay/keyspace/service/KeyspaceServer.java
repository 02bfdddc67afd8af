package io.mainstay.keyspace.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.ConnectionQuery;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.NamespaceLayout;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;
import io.mainstay.keyspace.placement.ClusterUsage;
import io.mainstay.keyspace.placement.KeyDirectory;
import io.mainstay.keyspace.placement.KeyGroups;
import io.mainstay.keyspace.placement.PlacementParts;
import io.mainstay.keyspace.placement.ShardPlanner;
import io.mainstay.keyspace.placement.UsageTracker;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.state.MemorySettings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements [KeyspaceService] on the raft groups of all nodes.
final class KeyspaceServer implements KeyspaceService {
    private static final int MAX_STATS_ATTEMPTS = 100;

    final HostedGroups hosted;
    final KeyspaceNode home;
    final ShardConnector connector;
    final KeyDirectory directory;
    final UsageTracker usage;
    private final KeyspaceHost host;
    private final KeyGroups groups;

    KeyspaceServer(KeyspaceHost host, KeyspaceMachines machines) {
        this.host = host;
        groups = host.keyGroups();
        directory = new KeyDirectory(machines.directory(), groups.home());
        usage = new UsageTracker(machines.keys(), directory, groups);
        hosted =
                new HostedGroups(
                        host,
                        new PlacementParts(
                                machines.keys(),
                                directory,
                                groups,
                                usage,
                                host::sharedLimitBytes,
                                host.platform().clock(),
                                host.newLoop("keys-mover")));
        home = hosted.home;
        connector = new ShardConnector(home, hosted.byId, directory);
    }

    void start(ServiceRuntime runtime) {
        connector.start(runtime);
        hosted.start(runtime);
        usage.start(runtime, host.rpc());
    }

    /// Whether the namespace has left the home group, or is likely to.
    boolean isRouted(String namespace) {
        return directory.rows().containsKey(namespace) || groups.spreadsNamespaces();
    }

    @Override
    public KeyspaceSession openSession(
            String namespace, Executor loop, KeyspaceSession.Listener listener) {
        return new ClientSession(this, namespace, loop, listener);
    }

    private static CompletableFuture<Reply> error(String message) {
        return CompletableFuture.completedFuture(new Reply.Failure("ERR " + message));
    }

    private static boolean isDatabase(int number) {
        return number >= 0 && number < RedisCommands.DATABASES;
    }

    /// Runs a command in the home group, or else where its namespace has moved.
    private CompletableFuture<Reply> run(
            KeyspaceCommand.OnNamespace command, Supplier<CompletableFuture<Reply>> atHome) {
        return home.whenCurrent(
                        () ->
                                directory.rows().containsKey(command.namespace())
                                        ? CompletableFuture.completedFuture(
                                                CommandOutcome.MOVED.reply())
                                        : atHome.get())
                .thenCompose(
                        reply ->
                                reply.equals(CommandOutcome.MOVED.reply())
                                        ? AdminSession.run(connector, command)
                                        : CompletableFuture.completedFuture(reply));
    }

    private CompletableFuture<Reply> configure(KeyspaceCommand.OnNamespace command) {
        return run(command, () -> home.write(command, true));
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
                new Execute(
                        namespace,
                        database,
                        false,
                        false,
                        host.quotaBytes(namespace),
                        true,
                        List.of(),
                        commands.stream().map(Invocation::of).toList());
        return run(
                command,
                () ->
                        specs.stream().allMatch(CommandSpec::isRead)
                                ? home.read(command, executor)
                                : home.write(
                                        command,
                                        specs.stream().allMatch(SessionOperation::addsNoData)));
    }

    @Override
    public KeyspaceStats localStats() {
        return statsOf(localUsedBytes(), usage.recent());
    }

    @Override
    public long localUsedBytes() {
        return hosted.sum(view -> view.keyspace().usedBytes());
    }

    private KeyspaceStats statsOf(long usedBytes, ClusterUsage all) {
        KeyspaceCounters counters = hosted.counters;
        return new KeyspaceStats(
                usedBytes,
                maxBytes(),
                !home.view().memory().isSetByOperator(),
                all.databases(),
                counters.expiredKeys.sum(),
                counters.evictedKeys.sum(),
                counters.hits.sum(),
                counters.misses.sum(),
                hosted.byId.values().stream().mapToInt(node -> node.blocked.size()).sum()
                        + connector.blockedLinks.size());
    }

    long maxBytes() {
        KeyspaceState view = home.view();
        return Math.min(
                host.sharedLimitBytes(),
                view.isInitialized()
                        ? view.memory().maxBytes()
                        : host.heapBytes() / MemorySettings.HEAP_PER_AUTOMATIC_LIMIT);
    }

    @Override
    public CompletableFuture<KeyspaceStats> stats() {
        return home.ifCreated(() -> CompletableFuture.completedFuture(Reply.OK))
                .thenCompose(
                        reply -> {
                            CompletableFuture<KeyspaceStats> stats = new CompletableFuture<>();
                            if (reply instanceof Reply.Failure(String message)) {
                                stats.completeExceptionally(new IOException(message));
                            } else {
                                readStats(MAX_STATS_ATTEMPTS, stats);
                            }
                            return stats;
                        });
    }

    private void readStats(int attemptsLeft, CompletableFuture<KeyspaceStats> stats) {
        usage.read(
                home.view(),
                result -> {
                    if (result.map(ClusterUsage::isComplete).orElse(true)) {
                        result.map(all -> statsOf(all.fullestNodeBytes(), all)).complete(stats);
                    } else if (attemptsLeft > 1) {
                        connector.retryLater(() -> readStats(attemptsLeft - 1, stats));
                    } else {
                        stats.completeExceptionally(
                                new IOException(
                                        "Redis keys are moving between raft groups; retry"));
                    }
                });
    }

    @Override
    public CompletableFuture<Reply> setMemoryLimit(long bytes) {
        return home.whenCurrent(
                () -> {
                    long max = host.maxLimitBytes();
                    long unset =
                            host.features().isEnabled(Feature.FULL_HEAP)
                                    ? MemorySettings.SHARED
                                    : 0;
                    return bytes < 0 || bytes > max
                            ? error(
                                    "invalid memory limit %d (allowed: 0 to %d bytes, the most that fits the smallest heap)"
                                            .formatted(bytes, max))
                            : home.write(
                                    new KeyspaceCommand.SetLimit(false, bytes == 0 ? unset : bytes),
                                    true);
                });
    }

    @Override
    public CompletableFuture<Reply> setEvictionPolicy(
            String namespace, int database, EvictionPolicy policy) {
        return isDatabase(database)
                ? configure(new KeyspaceCommand.SetPolicy(namespace, database, policy))
                : error("DB index is out of range");
    }

    @Override
    public CompletableFuture<Reply> removeNamespace(String namespace) {
        var remove = new KeyspaceCommand.RemoveNamespace(namespace);
        return home.ifCreated(
                () -> {
                    NamespacePlacement placement = directory.placementOf(namespace);
                    return placement.isSplit() || placement.wantedShards() > 1
                            ? removeSplit(remove)
                            : configure(remove);
                });
    }

    /// Counts first, because an empty shard would lose its scripts although another has keys.
    private CompletableFuture<Reply> removeSplit(KeyspaceCommand.RemoveNamespace remove) {
        String namespace = remove.namespace();
        return stats().thenCompose(
                        stats -> {
                            long keys =
                                    stats.databases().stream()
                                            .filter(
                                                    database ->
                                                            database.namespace().equals(namespace))
                                            .mapToLong(KeyspaceStats.DatabaseStats::keys)
                                            .sum();
                            return keys > 0
                                    ? error(
                                            "namespace '%s' still has data (Redis keys: %d)"
                                                    .formatted(namespace, keys))
                                    : configure(remove);
                        })
                .thenCompose(
                        reply ->
                                reply instanceof Reply.Failure
                                        ? CompletableFuture.completedFuture(reply)
                                        : setShards(namespace, 1));
    }

    @Override
    public CompletableFuture<Reply> setShards(String namespace, int count) {
        if (count < 1 || count > NamespaceLayout.MAX_SHARDS) {
            return error(
                    "invalid number of shards %d (allowed: 1 to %d)"
                            .formatted(count, NamespaceLayout.MAX_SHARDS));
        }
        return home.whenCurrent(() -> storeShards(namespace, count));
    }

    private CompletableFuture<Reply> storeShards(String namespace, int count) {
        NamespacePlacement old = directory.placementOf(namespace);
        if (old.wantedShards() == count) {
            return CompletableFuture.completedFuture(Reply.OK);
        }
        CompletableFuture<Result<Boolean>> stored = new CompletableFuture<>();
        directory.update(old, old.withWantedShards(count), stored::complete);
        return stored.thenCompose(
                result ->
                        result.orElse(true)
                                ? CompletableFuture.completedFuture(
                                        result.map(_ -> Reply.OK)
                                                .orElse(
                                                        message ->
                                                                new Reply.Failure(
                                                                        "TRYAGAIN " + message),
                                                        message ->
                                                                new Reply.Failure(
                                                                        "UNKNOWN " + message)))
                                : storeShards(namespace, count));
    }

    @Override
    public NamespaceLayout layout(String namespace) {
        NamespacePlacement placement = directory.placementOf(namespace);
        boolean isUsed =
                placement.version() > 0
                        || home.view().keyspace().namespaces().get(namespace) != null;
        boolean needsPool =
                (isUsed && groups.spreadsNamespaces())
                        || placement.isSplit()
                        || placement.wantedShards() > 1;
        return new NamespaceLayout(
                placement.wantedShards(),
                placement.shards().stream()
                        .filter(shard -> !shard.slots().isEmpty())
                        .map(
                                shard ->
                                        new NamespaceLayout.Shard(
                                                GroupInfo.of(shard.group()).name(),
                                                shard.slots(),
                                                connector.leaderOf(shard.group()),
                                                groups.nodesOf(shard.group())))
                        .toList(),
                placement.move() == null
                        && !placement.isRepairing()
                        && (!needsPool
                                || ShardPlanner.isPlaced(placement, groups.poolOf(namespace))),
                placement.problem());
    }

    @Override
    public List<String> namespacesIn(Collection<Integer> ids) {
        return directory.rows().values().stream()
                .filter(
                        row ->
                                row.shards().stream().map(Shard::group).anyMatch(ids::contains)
                                        || (row.move() instanceof NamespacePlacement.Move move
                                                && ids.contains(move.target())))
                .map(NamespacePlacement::namespace)
                .toList();
    }

    @Override
    public NamespaceDescription localDescription(String namespace) {
        return new ReplicaDescription(
                directory.placementOf(namespace).shards().stream()
                        .map(shard -> hosted.byId.get(shard.group()))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(home),
                namespace);
    }

    @Override
    public int master() {
        return home.master();
    }

    @Override
    public int leader() {
        return home.leader();
    }

    @Override
    public int maxRequestBytes() {
        KeyspaceState view = home.view();
        return Budget.maxRequestBytes(
                view.isInitialized() ? view.memory().smallestHeapBytes() : host.heapBytes());
    }

    @Override
    public CompletableFuture<Long> evictedKeys(String namespace, int database) {
        return directory.rows().containsKey(namespace)
                ? home.queries.evictions(namespace, database)
                : CompletableFuture.completedFuture(
                        hosted.counters
                                .evictionsByGroup(new DatabaseId(namespace, database))
                                .getOrDefault(home.groupId, 0L));
    }

    @Override
    public CompletableFuture<List<String>> queryConnections(ConnectionQuery query) {
        return home.queries.connections(query);
    }

    @Override
    public void serveConnections(
            Function<ConnectionQuery, CompletableFuture<ConnectionQuery.Page>> handler) {
        home.queries.handler = handler;
    }

    @Override
    public void reportScriptCallsWhile(BooleanSupplier condition) {
        hosted.isMonitored = condition;
    }

    @Override
    public int syncedReplicas(String namespace) {
        return directory.placementOf(namespace).shards().stream()
                .mapToInt(
                        shard ->
                                shard.group() == home.groupId
                                        ? home.syncedReplicas()
                                        : groups.nodesOf(shard.group()).size() / 2)
                .min()
                .orElse(0);
    }
}
