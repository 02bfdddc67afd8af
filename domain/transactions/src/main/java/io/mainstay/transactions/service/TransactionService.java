package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.kernel.blocks.ExpiringMap;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Platform;
import io.mainstay.platform.WorkerPool;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.ClientRelay;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.state.TransactionMachine;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the global transactions of all namespaces on this node. Its gids are [QualifiedName]s;
/// [NamespaceCoordinator] translates for clients, and its interface describes the methods.
///
/// ```
/// command → raft group of the gid → TransactionMachine → InFlightBranchCalls → BranchCaller
///                   ▲──────────── call results, proposed as commands ◄──────────────┘
/// ```
///
/// Created before the raft groups. Call [#start] once they run, and [#onHeadsReady] once the heads
/// have started.
final class TransactionService {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);
    private static final Duration PURGE_INTERVAL = Duration.ofSeconds(1);

    private final Platform platform;
    private final TransactionLookup lookup;
    private final RowLockService locks;
    private final TransactionConfig config;
    private final BranchCallerRegistry callers = new BranchCallerRegistry();
    private final ReplicatedService<TransactionMachine, TransactionReply> service;
    private final Map<Integer, TransactionGroup> groups;
    private final TransactionWaiters waiters;
    private final TransactionStatsCache statsCache;
    private final GroupAffinity affinity;
    private final JobService jobs;
    private final MessageTopicService topics = new MessageTopicService(callers);
    private final DiscrepancyStore discrepancyStore = new DiscrepancyStore();
    private final TransactionProposer proposer;
    private volatile @Nullable SnowflakeIds idGenerator;
    private volatile @Nullable WorkerPool scanThread;
    private volatile @Nullable ClientRelay clientRelay;
    private volatile boolean paused;

    /// @param slots maps the gid of a new transaction to its raft group
    TransactionService(
            Platform platform,
            Supplier<SlotMap> slots,
            TransactionConfig config,
            MemoryTree memory) {
        this.platform = platform;
        this.locks = new RowLockService(this, slots, memory.store(StoreKind.ROW_LOCKS));
        this.jobs = new JobService(this, platform.clock());
        this.service =
                TransactionGroup.newService(
                        GroupInfo::isData,
                        this::onChange,
                        this::runScan,
                        group ->
                                new FileBlockStore(
                                        platform, TransactionGroup.archiveDirectory(group.id())),
                        ExpiringMap.Sizing.DEFAULT);
        this.groups =
                service.perReplica(
                        replica ->
                                new TransactionGroup(
                                        replica, callers, () -> platform.random().nextLong()));
        this.affinity = new GroupAffinity(slots, groups);
        this.config = config;
        this.lookup = new TransactionLookup(service, slots, config, platform.clock());
        this.waiters = new TransactionWaiters(platform.clock(), lookup);
        this.statsCache =
                new TransactionStatsCache(
                        platform.clock(),
                        service,
                        groups,
                        (id, group) ->
                                GroupUsage.sample(
                                        group,
                                        discrepancyStore.localCount(id),
                                        locks.localUsage(id)));
        this.proposer =
                new TransactionProposer(
                        this,
                        service,
                        callers,
                        new TransactionMemory(memory, statsCache, groups, locks));
    }

    /// Returns the services of jobs, message topics, discrepancies, transactions and row locks.
    List<ReplicatedService<?, ?>> services() {
        return List.of(
                jobs.service(),
                topics.service(),
                discrepancyStore.service(),
                service,
                locks.service());
    }

    private void onChange(GlobalTransaction transaction) {
        waiters.onChange(transaction);
    }

    private void runScan(Runnable scan) {
        WorkerPool thread = scanThread;
        if (thread == null) {
            scan.run();
        } else {
            thread.submit(scan);
        }
    }

    void close() {
        services().forEach(ReplicatedService::close);
        WorkerPool thread = scanThread;
        scanThread = null;
        if (thread != null) {
            thread.close();
        }
    }

    /// Stops calls to branches, jobs and timeouts for the life of this process. The calls stay due
    /// in the log, so the next start without a pause makes them. Call before [#start].
    void pauseOutgoingCalls() {
        paused = true;
        callers.pause();
    }

    void setFeatures(FeatureGate features) {
        jobs.setFeatures(features);
    }

    /// Starts the periodic work. Call after the [#services] have started.
    void start(ServiceRuntime runtime, PeerRpc rpc, NamespaceQuota.Lookup quotas) {
        proposer.setQuota(quotas.of("transactions"));
        jobs.setQuota(quotas.of("jobs"));
        SnowflakeIds ids =
                new SnowflakeIds(platform.clock()::wallMs, rpc.transport().self(), platform.disk());
        idGenerator = ids;
        scanThread = new WorkerPool(platform.threads(), "mainstay-tx-scans", 1);
        clientRelay = new PeerClientRelay(rpc);
        waiters.start(runtime.leaderCalls());
        statsCache.serve(runtime.leaderCalls(), this::runScan);
        runtime.every(
                TransactionStatsCache.MAX_AGE,
                () -> {
                    statsCache.poll(runtime.leaderCalls());
                    runScan(statsCache::refresh);
                    runScan(ids::reserve);
                });
        runtime.every(TICK_INTERVAL, this::tick);
        runtime.every(PURGE_INTERVAL, this::purgeEnded);
    }

    /// Resumes the pending branch calls, timers and jobs. Call after the heads have registered their
    /// branch callers. Commands such as `restore` open the data without heads, and never call it.
    void onHeadsReady() {
        service.onReplica(
                replica -> {
                    TransactionGroup group =
                            Check.present(
                                    groups.get(replica.id()), "the transactions of a replica");
                    group.resumeCalls();
                    if (!paused) {
                        group.startTimers(platform.clock());
                    }
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
        if (!paused) {
            jobs.startFiring();
        }
    }

    private void tick() {
        affinity.rotate();
        waiters.tick();
    }

    private void purgeEnded() {
        long retained = statsCache.retained();
        // Allow 10 % above the limit, so that not every ended transaction causes a purge command.
        boolean isAboveLimit = retained > config.maxRetained() * 1.1;
        // The counts of other nodes lag, so a group within its share could be purged twice.
        int share = config.maxRetained() / service.dataGroups().size();
        for (TransactionGroup group : groups.values()) {
            long kept =
                    isAboveLimit
                            ? Math.max(
                                    share,
                                    (long) group.retainedCount() * config.maxRetained() / retained)
                            : Integer.MAX_VALUE;
            group.purgeEnded((int) kept, config.retentionMs());
        }
    }

    String newGid() {
        return newGid(this::newCandidateGid);
    }

    String newCandidateGid() {
        return GidGenerator.next(platform.clock().wallMs());
    }

    String newGid(Supplier<String> candidates) {
        return affinity.pickGid(candidates);
    }

    String newGid(String prefix, long first) {
        return affinity.pickGid(prefix, first);
    }

    long newNumbers(int count) {
        return Check.present(idGenerator, "the id generator of a started node").next(count);
    }

    void enableEventLoopBatching(Executor endOfIteration) {
        groups.values().stream()
                .findFirst()
                .ifPresent(group -> group.enableEventLoopBatching(endOfIteration));
    }

    TransactionPolicy defaultPolicy() {
        return config.defaultPolicy();
    }

    void registerCaller(String scheme, BranchCaller caller) {
        callers.register(scheme, caller);
    }

    TransactionProposer proposer() {
        return proposer;
    }

    JobService jobs() {
        return jobs;
    }

    MessageTopicService topics() {
        return topics;
    }

    DiscrepancyStore discrepancyStore() {
        return discrepancyStore;
    }

    void read(String gid, Consumer<Result<GlobalTransaction>> done) {
        service.read(
                lookup.groupOf(gid),
                TransactionQueries.FIND,
                gid,
                result -> done.accept(result.flatMap(TransactionReply::toResult)));
    }

    /// Like [#read], but a local replica responds at once, and may lag.
    void readLocalFirst(String gid, Consumer<Result<GlobalTransaction>> done) {
        if (service.serving(lookup.groupOf(gid)) == null) {
            read(gid, done);
        } else if (lookup.findLocal(gid) instanceof GlobalTransaction found) {
            done.accept(new Result.Applied<>(found));
        } else {
            done.accept(new TransactionReply.NotFound().toResult());
        }
    }

    /// Selects the transactions that may still roll back, from all raft groups.
    void findNeedingLocks(List<String> gids, Consumer<Result<Set<String>>> done) {
        service.readAll(
                TransactionQueries.NEEDING_LOCKS,
                gids,
                result ->
                        done.accept(
                                result.map(
                                        found ->
                                                found.stream()
                                                        .flatMap(List::stream)
                                                        .collect(Collectors.toSet()))));
    }

    TransactionLookup lookup() {
        return lookup;
    }

    RowLockService locks() {
        return locks;
    }

    /// Returns the open transactions of the raft groups that this node leads.
    Stream<GlobalTransaction> openAtLeader() {
        return groups.values().stream()
                .filter(TransactionGroup::isLeader)
                .flatMap(group -> group.view().open().stream());
    }

    TransactionStatsCache stats() {
        return statsCache;
    }

    ClientRelay clientRelay() {
        return Check.present(clientRelay, "the client relay of a started node");
    }

    CompletableFuture<List<TransactionDiscrepancy>> reconcile(
            String namespace, ReconciliationReport report) {
        return lookup.logFor(namespace, report)
                .thenApplyAsync(log -> TransactionReconciler.reconcile(report, log), this::runScan)
                .thenCompose(
                        found -> {
                            var stored = new CompletableFuture<List<TransactionDiscrepancy>>();
                            discrepancyStore.replace(
                                    StoredNames.of(namespace, report.service()),
                                    found,
                                    () -> stored.complete(found));
                            return stored;
                        });
    }

    void await(GlobalTransaction known, Duration max, Consumer<GlobalTransaction> done) {
        waiters.add(known, max, done);
    }
}
