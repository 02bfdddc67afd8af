package io.mainstay.kernel.tier;

import io.mainstay.common.Check;
import io.mainstay.common.MetricRegistry;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.payload.PayloadReleasedException;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/// The remote tier of one node. Thread-safe.
///
/// Every replica has a catalog, even on a node without an object store: it must apply the same
/// commands as the others.
public final class TieredStorage implements AutoCloseable {

    private static final long MAX_TICK_MS = 1_000;

    private final @Nullable ObjectStore store;
    private final @Nullable RemotePageCache cache;
    private final TierConfig config;
    private final RandomGenerator random;
    private final TierStats stats;
    private final Map<Integer, PolicyLookup> policies = new ConcurrentHashMap<>();
    private final ReplicatedService<TierMachine, Boolean> catalogs =
            ReplicatedService.<TierMachine, Boolean>builder(
                            MachineId.TIERS,
                            group -> group.isData() || group.kind() == GroupKind.SINGLE,
                            _ -> new TierMachine())
                    .build();
    private final Executor reads;

    private volatile BooleanSupplier isEvictionPaused = () -> false;

    /// Empty until uploads start.
    private volatile String clusterId = "";

    /// Finds the policy of a partition or queue. Any thread.
    public interface PolicyLookup {
        /// Returns null if the owner's payloads are not to be uploaded.
        @Nullable TierPolicy find(long owner);
    }

    /// @param store null if none is configured
    /// @param reads runs the reads of evicted payloads
    public TieredStorage(
            @Nullable ObjectStore store, TierConfig config, Platform platform, Executor reads) {
        this.store = store;
        this.config = config;
        this.random = platform.random();
        this.reads = reads;
        this.stats = new TierStats(platform.clock());
        this.cache = store == null ? null : new RemotePageCache(store, config.cacheBytes(), stats);
    }

    /// Returns the state machines of a new replica, followed by their catalog if the group has one.
    public List<StateMachine<?, ?>> withCatalog(
            GroupInfo group, List<StateMachine<?, ?>> machines) {
        List<StateMachine<?, ?>> all = new ArrayList<>(machines);
        for (StateMachine<?, ?> created : ReplicatedService.machinesFor(group, List.of(catalogs))) {
            TierMachine catalog = (TierMachine) created;
            for (StateMachine<?, ?> machine : machines) {
                if (machine instanceof TieredMachine source) {
                    catalog.sources().put(source.id().number(), source);
                    source.setTier(new ReplicaTier(this, catalog, source.id().number()));
                }
            }
            all.add(catalog);
        }
        return all;
    }

    public void setPolicies(MachineId machine, PolicyLookup lookup) {
        policies.put(machine.number(), lookup);
    }

    /// Returns why tiering cannot be enabled now, as a message fragment; empty if it can.
    public Optional<String> unavailableReason() {
        if (store == null) {
            return Optional.of("no object store is configured (object-store.endpoint)");
        }
        return Optional.empty();
    }

    /// Starts serving reads. Changes nothing in the store.
    public void start(ServiceRuntime runtime) {
        catalogs.start(runtime);
        RemotePageCache pages = cache;
        if (pages != null) {
            runtime.every(tickInterval(), () -> pages.probe(reads));
        }
    }

    /// Starts uploading and deleting for the groups that this node leads.
    ///
    /// @param uploads each of its threads holds one segment in the heap
    public void startUploads(String cluster, Executor uploads) {
        ObjectStore target = Check.present(store, "no object store is configured");
        clusterId = cluster;
        catalogs.onLeader(
                term -> {
                    TierLeader leader =
                            new TierLeader(
                                    this,
                                    term.replica(),
                                    new GroupObjects(target, cluster, term.replica().group()),
                                    uploads);
                    term.every(tickInterval(), leader::tick);
                    return leader;
                });
    }

    private Duration tickInterval() {
        return Duration.ofMillis(Math.min(MAX_TICK_MS, config.segmentMs()));
    }

    /// Keeps data local while the condition holds.
    public void pauseEvictionWhile(BooleanSupplier condition) {
        isEvictionPaused = condition;
    }

    boolean isEvictionPaused() {
        return isEvictionPaused.getAsBoolean();
    }

    /// Whether a replica on this node has uploaded segments.
    public boolean hasSegments() {
        return catalogs.locals().stream()
                .anyMatch(replica -> !replica.machine().owners().isEmpty());
    }

    /// Returns the segments of this node's replicas that are only in the object store.
    public List<RemoteSegment> evictedSegments() {
        return catalogs.locals().stream()
                .flatMap(replica -> replica.machine().owners().values().stream())
                .flatMap(
                        segments ->
                                segments.all().stream()
                                        .filter(segment -> segment.end() <= segments.localFrom()))
                .toList();
    }

    /// Returns the present problem as a message fragment; empty if there is none.
    public String problem() {
        return store == null && hasSegments()
                ? "this node has replicas with data in an object store, but object-store.endpoint is not set"
                : stats.recentFailure();
    }

    public void registerMetrics(MetricRegistry meters) {
        meters.gauge(
                bytesMetric(
                        "remote",
                        "Segments in the object store, of the raft groups that this node leads"),
                () -> sumOfLeaders(OwnerSegments::bytes));
        meters.gauge(
                bytesMetric(
                        "evicted",
                        "Segments that are only in the object store, of the raft groups that this node leads"),
                () -> sumOfLeaders(OwnerSegments::evictedBytes));
        meters.gauge(
                bytesMetric(
                        "foreign",
                        "Segments that are not yet copied after a restore, of the replicas on this node"),
                this::foreignBytes);
        meters.gauge(
                bytesMetric("cache", "Heap used by cached pages of remote segments"),
                () -> cache == null ? 0 : cache.bytes());
        meters.counter(
                bytesMetric("uploaded", "Segments uploaded to the object store and verified"),
                stats.uploadedBytes::sum);
        meters.counter(
                bytesMetric("downloaded", "Pages read from the object store for clients"),
                stats.downloadedBytes::sum);
        meters.counter(
                MetricRegistry.Metric.of(
                        "mainstay.tier.failures",
                        "Failed uploads, reads and deletions of remote segments"),
                stats.failures::sum);
    }

    private static MetricRegistry.Metric bytesMetric(String name, String description) {
        return MetricRegistry.Metric.of("mainstay.tier." + name, description).withUnit("bytes");
    }

    /// Includes followers, so that an election cannot make a restored cluster appear independent.
    private long foreignBytes() {
        String prefix = clusterId + "/";
        return catalogs.locals().stream()
                .flatMap(replica -> replica.machine().owners().values().stream())
                .flatMap(segments -> segments.all().stream())
                .filter(segment -> !segment.key().startsWith(prefix))
                .mapToLong(RemoteSegment::bytes)
                .sum();
    }

    private long sumOfLeaders(ToLongFunction<OwnerSegments> value) {
        return catalogs.locals().stream()
                .filter(Replica::isLeader)
                .flatMap(replica -> replica.machine().owners().values().stream())
                .mapToLong(value)
                .sum();
    }

    /// Reads a payload's chunks from a segment, and verifies them. Blocks.
    ByteBuffer read(RemoteSegment segment, List<PayloadStore.Chunk> chunks) throws IOException {
        RemotePageCache pages = cache;
        if (pages == null) {
            throw new RemoteReadException(
                    new IOException("object-store.endpoint is not set on this node"));
        }
        try {
            if (chunks.size() == 1) {
                return pages.read(segment, chunks.getFirst());
            }
            ByteBuffer joined =
                    ByteBuffer.allocate(chunks.stream().mapToInt(PayloadStore.Chunk::bytes).sum());
            for (PayloadStore.Chunk chunk : chunks) {
                joined.put(pages.read(segment, chunk));
            }
            return joined.flip();
        } catch (PayloadReleasedException e) {
            throw e;
        } catch (IOException e) {
            stats.onFailure("a read of " + segment.key(), e);
            throw new RemoteReadException(e);
        }
    }

    boolean isTieredFollower(RaftGroup group, TierMachine catalog) {
        Replica<TierMachine, Boolean> replica = catalogs.local(group.id());
        return (store != null || !catalog.owners().isEmpty())
                && (replica == null || !replica.isLeader());
    }

    @Nullable TierPolicy policyOf(OwnerId owner) {
        PolicyLookup lookup = store == null ? null : policies.get(owner.machine());
        return lookup == null ? null : lookup.find(owner.id());
    }

    void executeRead(Runnable task) {
        reads.execute(task);
    }

    TierConfig config() {
        return config;
    }

    RandomGenerator random() {
        return random;
    }

    TierStats stats() {
        return stats;
    }

    @Override
    public void close() {
        catalogs.close();
    }
}
