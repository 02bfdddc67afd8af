package io.mainstay.keyspace.service;

import io.mainstay.access.api.Quota;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.KeyspaceGroupProvisioner;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.placement.GroupUsage;
import io.mainstay.keyspace.placement.KeyGroups;
import io.mainstay.keyspace.placement.KeyRecoveryCheck;
import io.mainstay.keyspace.placement.PlacedKeyGroups;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Discards;
import io.mainstay.platform.LazyWorker;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Plugs the keyspace into a node.
public final class KeyspaceDomain implements Domain {
    private static final int WARNING_PERCENT = 90;
    private static final int STOP_POLLS = 200;
    private static final long STOP_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final KeyspaceMachines machines;
    private final List<LazyWorker> loops = new ArrayList<>();
    private final MemoryTree memory;
    private final DomainContext context;
    private @Nullable KeyspaceServer started;

    private KeyspaceDomain(DomainContext context) {
        this.context = context;
        this.memory = context.services().get(MemoryTree.class);
        this.machines =
                KeyspaceMachines.of(
                        PlacedKeyGroups.HOME, GroupKind::holdsKeys, memory.heapBytes() / 12);
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public Optional<RecoveryCheck> recoveryCheck() {
                return Optional.of(new KeyRecoveryCheck());
            }

            @Override
            public Domain open(DomainContext context) {
                return new KeyspaceDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "keyspace";
    }

    @Override
    public Map<String, Object> overview() {
        KeyspaceServer server = started;
        List<KeyspaceStats.DatabaseStats> databases =
                server == null ? List.of() : server.localStats().databases();
        return Map.of(
                "keys",
                databases.stream().mapToLong(KeyspaceStats.DatabaseStats::keys).sum(),
                "bytes",
                databases.stream().mapToLong(KeyspaceStats.DatabaseStats::bytes).sum());
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return machines.createFor(group);
    }

    @Override
    public void start(RaftGroups groups) {
        NodeServices services = context.services();
        StoreMemory keys = memory.store(StoreKind.KEYS);
        KeyspaceServer server =
                new KeyspaceServer(
                        new ServerHost(
                                context,
                                new PlacedKeyGroups(context),
                                loops,
                                groups,
                                memory.heapBytes(),
                                keys,
                                services.get(KeyspaceGroupProvisioner.class),
                                services.get(NamespaceQuota.Lookup.class)
                                        .of(Quota.REDIS_BYTES.externalName())),
                        machines);
        measure(keys, server.hosted);
        server.start(services.get(ServiceRuntime.class));
        started = server;
        services.register(KeyspaceService.class, server);
        addChecks(services.get(HealthChecks.class), server, context.platform().clock());
    }

    private static void measure(StoreMemory keys, HostedGroups hosted) {
        keys.measureWith(() -> hosted.sum(view -> view.keyspace().usedBytes()));
        keys.alsoMeasureWith(
                () ->
                        hosted.sum(
                                view ->
                                        view.keyspace().paddingBytes()
                                                + view.clients().usedBytes()));
        keys.measureNamespacesWith(
                sink ->
                        hosted.byId.values().stream()
                                .flatMap(
                                        node ->
                                                GroupUsage.of(node.view(), node.isHome())
                                                        .parts()
                                                        .values()
                                                        .stream())
                                .flatMap(part -> part.databases().stream())
                                .forEach(
                                        database ->
                                                sink.accept(
                                                        database.namespace(), database.bytes())));
    }

    private static void addChecks(HealthChecks checks, KeyspaceServer server, Clock clock) {
        checks.addClusterCheck(
                "redis-near-limit",
                "Redis keys that cannot be evicted are near the memory limit, above which writes that add data are rejected",
                "Delete keys, give a cache's database an eviction policy, or raise the heap and the limit ('mainstay redis --help').",
                () -> server.home.isLeader() ? describeShortage(server) : List.of());
        checks.addClusterCheck(
                "redis-move-stalled",
                "Redis keys cannot move to their raft group, and stay where they are",
                "Remove the cause; the move is retried. See 'mainstay redis shards'.",
                () ->
                        server.directory.rows().values().stream()
                                .filter(row -> server.home.isLeader() && !row.problem().isEmpty())
                                .map(row -> row.namespace() + ": " + row.problem())
                                .toList());
        checks.addClusterCheck(
                "redis-script-failing",
                "Redis scripts keep exceeding a limit, and have no effect",
                "Make them process fewer elements at a time, or raise the heap of all nodes. Their clients get the limit in the error.",
                () -> server.hosted.counters.failingScripts.find(clock.nanoTime()));
        checks.addNodeCheck(
                "redis-replica-diverged",
                "The Redis keys differed from the other replicas, so clients of this node may have got wrong replies",
                "The replica is replaced automatically. Check the machine's memory, and report this with the node's log. The finding lasts for a day, or until a restart.",
                () ->
                        server.hosted.byId.values().stream()
                                .flatMap(node -> node.divergences().stream())
                                .toList());
    }

    private static List<String> describeShortage(KeyspaceServer server) {
        long percent =
                100
                        * server.usage.recent().fullestNodeUnevictableBytes()
                        / Math.max(1, server.maxBytes());
        return percent < WARNING_PERCENT ? List.of() : List.of(percent + " % used");
    }

    /// Keys, counters and locks are those of the backup, as after Redis's own restore. Expiry times are
    /// absolute, and generated stream ids follow the clock. Watches, tracked keys and subscriptions end
    /// with their connections.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        if (started instanceof KeyspaceServer server) {
            // The clients of other nodes get their replies, and continue at another replica.
            server.hosted.retireSessions();
            for (int i = 0;
                    i < STOP_POLLS
                            && (server.hosted.releaseTickets()
                                    || server.connector.relay.isServing());
                    i++) {
                LockSupport.parkNanos(STOP_POLL_NANOS);
            }
        }
        machines.close();
        loops.forEach(LazyWorker::close);
    }

    private record ServerHost(
            DomainContext context,
            KeyGroups keyGroups,
            List<LazyWorker> loops,
            RaftGroups groups,
            long heapBytes,
            StoreMemory keys,
            KeyspaceGroupProvisioner provisioner,
            NamespaceQuota quota)
            implements KeyspaceHost {
        @Override
        public Platform platform() {
            return context.platform();
        }

        @Override
        public PeerRpc rpc() {
            return context.services().get(PeerRpc.class);
        }

        @Override
        public long sharedLimitBytes() {
            return Math.max(0, keys.limitBytes() - keys.recentFurtherBytes());
        }

        @Override
        public long maxLimitBytes() {
            MemoryTree memory = platform().memory();
            return Math.max(memory.maxShareBytes(), memory.smallestHeapBytes() / 3);
        }

        @Override
        public long quotaBytes(String namespace) {
            return quota.limit(namespace);
        }

        @Override
        public long newSecret() {
            return ByteBuffer.wrap(Secrets.bytes(Long.BYTES)).getLong();
        }

        @Override
        public FeatureGate features() {
            return context.placement();
        }

        @Override
        public Discards discards() {
            return context.services().get(Discards.class);
        }

        @Override
        public void requestGroup() {
            provisioner.request();
        }

        @Override
        public CompletableFuture<Boolean> groupExists() {
            if (provisioner.exists()) {
                return CompletableFuture.completedFuture(true);
            }
            CompletableFuture<Boolean> exists = new CompletableFuture<>();
            groups.meta()
                    .awaitReadable(
                            () -> exists.complete(provisioner.exists()),
                            reason ->
                                    exists.completeExceptionally(
                                            new IOException(reason.toString())));
            return exists;
        }

        @Override
        public RaftGroup meta() {
            return groups.meta();
        }

        @Override
        public void resign(int group) {
            groups.resign(group, -1);
        }

        @Override
        public Executor newLoop(String name) {
            LazyWorker loop = new LazyWorker(platform().threads(), name);
            loops.add(loop);
            return loop;
        }

        @Override
        public void runInBackground(Runnable task) {
            platform().threads().start("keyspace-digest", task);
        }
    }
}
