package io.mainstay.topics.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.Result;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.AssignedGroupProvisioner;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.PreferredLeaderElector;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.kernel.runtime.ReadBarrier.WithoutQuorum;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.NewRecord;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicDefaults;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.batch.RecordProducer;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.coordinator.TransactionStateStore;
import io.mainstay.topics.search.RecordSearcher;
import io.mainstay.topics.search.TimestampSearch;
import io.mainstay.topics.search.TopicScanner;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.TopicsMachine;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Implements [TopicStore] on this node's state machines. [PartitionAppender] writes records and
/// [PartitionReader] reads them.
public final class TopicStoreService implements TopicStore, AutoCloseable {

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration RETENTION_INTERVAL = Duration.ofSeconds(30);
    private static final Duration COMPACTION_INTERVAL = Duration.ofSeconds(5);
    private static final int READERS = 2;

    /// At least two, so that one expensive partition does not block all others.
    private static final int CODEC_THREADS =
            Math.clamp(HeapLimit.usableCores() / 2, 2, HeapLimit.CODEC_THREADS.intValue());

    private final Platform platform;
    private final TopicDefaults defaults;
    private final int node;
    private final TopicsMachine topics;
    private final WorkerPool codecs;
    private final BatchValidationQueue validation;
    private final PartitionAppender appender;
    private final Function<String, SortedMap<Integer, String>> remoteEndpoints;
    private final ReplicaTracker replicas;
    private final TopicChangeService changes;
    private final PreferredLeaderElector elector;
    private final Map<Integer, PartitionRaftGroup> groups;

    /// The guards of removed replicas, until their writes are complete.
    private final List<MinInSyncGuard> stoppedGuards = new CopyOnWriteArrayList<>();

    private final PartitionGroupLookup lookup;
    private final PartitionWatchers watches = new PartitionWatchers();
    private final PartitionReconciler reconciler;
    private final List<WorkerPool> workers = new ArrayList<>();
    private final WorkerPool readAheadWorker;
    private final PartitionReader reader;
    private final ForwardingReader forwardingReader;
    private final UnreadTimeLookup unreadTimes;
    private final AppendForwarder forwarder;
    private final PartitionOffsetFetcher offsets;
    private final RaftGroup meta;
    private final ReadBarrier metaBarrier;
    private final Threads.Handle retention;
    private final CompactionScheduler compaction;
    private final Threads.Handle compactionTask;

    /// Serves no requests until [#start] is called. The raft groups must be running.
    ///
    /// @param remoteEndpoints see [TopicStore#remoteEndpoints]
    TopicStoreService(
            Platform platform,
            TopicDefaults defaults,
            Discards discards,
            ServiceRuntime runtime,
            RaftGroups hosted,
            TopicsMachine topics,
            ReplicatedService<PartitionsMachine, Result<AppendedBatch>> partitions,
            Function<String, SortedMap<Integer, String>> remoteEndpoints,
            ReplicaTracker replicas,
            TopicFlushPolicy flush,
            GroupProvisioner provisioner,
            AssignedGroupProvisioner assignedGroups,
            PreferredLeaderElector elector) {
        this.elector = elector;
        this.replicas = replicas;
        this.remoteEndpoints = remoteEndpoints;
        this.platform = platform;
        this.defaults = defaults;
        this.node = hosted.nodeId();
        this.topics = topics;
        this.meta = hosted.meta();
        this.metaBarrier = runtime.readBarrier(WithoutQuorum.FAIL, meta);
        this.codecs = new WorkerPool(platform.threads(), "mainstay-codec", CODEC_THREADS);
        // Registered first, so that it runs after the replica has left `groups`.
        partitions.onReplica(_ -> watches::notifyAllPartitions);
        this.groups =
                partitions.perReplica(
                        replica ->
                                new PartitionRaftGroup(
                                        replica, runtime, platform.clock(), stoppedGuards));
        this.lookup = new PartitionGroupLookup(groups);
        this.validation = new BatchValidationQueue(codecs::submit, MAX_QUEUED_BYTES);
        this.appender =
                new PartitionAppender(
                        platform, topics, lookup, replicas, validation, runtime.leaderCalls());
        this.forwarder =
                new AppendForwarder(lookup, appender, runtime.leaderCalls(), platform.random());
        DelayScheduler delays = new DelayScheduler(platform.clock(), runtime);
        this.offsets = new PartitionOffsetFetcher(partitions, topics::view, delays);
        this.reconciler = new PartitionReconciler(groups, topics::view);
        this.changes =
                new TopicChangeService(
                        platform,
                        hosted.meta(),
                        topics,
                        topic -> offsets.awaitOpen(topic, reconciler.open(topic)),
                        replicas,
                        flush,
                        provisioner,
                        assignedGroups,
                        elector);
        for (int i = 1; i <= READERS; i++) {
            workers.add(new WorkerPool(platform.threads(), "mainstay-topic-reader-" + i, 1));
        }
        this.readAheadWorker = new WorkerPool(platform.threads(), "topic-read-ahead", 1);
        this.reader =
                new PartitionReader(
                        workers,
                        readAheadWorker,
                        new ReadFailureLogger(platform.clock()),
                        topics::view);
        this.forwardingReader =
                new ForwardingReader(
                        topics::view,
                        lookup,
                        reader,
                        watches,
                        delays,
                        runtime.leaderCalls(),
                        this::submit,
                        this::timestampSearch);
        forwardingReader.serve();
        this.unreadTimes =
                new UnreadTimeLookup(topics::view, lookup, runtime.leaderCalls(), this::submit);
        unreadTimes.serve();
        new ForwardedAppendHandler(
                        topics::view, lookup, appender, flush.features(), platform.clock())
                .serve(runtime, codecs::submit);
        partitions.onReplica(
                replica -> {
                    replica.machine().listener(this::onPartitionChanged);
                    return () -> replica.machine().listener(_ -> {});
                });
        partitions.onLeader(
                _ -> {
                    reconciler.requestReconcile();
                    // Sends waiting consumers to the next leader.
                    return watches::notifyAllPartitions;
                });
        runtime.every(TICK, this::tick);

        this.retention =
                platform.threads()
                        .every(
                                "mainstay-topic-retention",
                                RETENTION_INTERVAL,
                                new RetentionEnforcer(
                                                groups,
                                                topics::view,
                                                platform.clock(),
                                                changes::storeMarks,
                                                discards)
                                        ::run);
        this.compaction = new CompactionScheduler(groups, topics::view);
        this.compactionTask =
                platform.threads()
                        .every("mainstay-topic-compaction", COMPACTION_INTERVAL, compaction::run);
    }

    UnreadTimeLookup unreadTimes() {
        return unreadTimes;
    }

    private void tick() {
        offsets.tick();
        changes.assignMissingSerials();
        reconciler.reconcileIfNeeded();
        stoppedGuards.forEach(MinInSyncGuard::poll);
        stoppedGuards.removeIf(MinInSyncGuard::isIdle);
        reconciler.releaseWaitersWithoutReplica();
    }

    /// Subscribes to topic changes.
    ///
    /// @return false if the initial state was not delivered within `timeout`
    boolean start(Duration timeout) throws InterruptedException {
        List<PartitionRaftGroup> hosted = List.copyOf(groups.values());
        CountDownLatch registered = new CountDownLatch(hosted.size() + 1);
        // Registers on the apply thread, so that no topic change is missed or delivered twice.
        meta.execute(
                () -> {
                    reconciler.onTopicsChanged(topics.view());
                    topics.onChange(reconciler::onTopicsChanged);
                    registered.countDown();
                },
                () -> {});
        for (PartitionRaftGroup group : hosted) {
            // Runs after the initial notification of leadership.
            group.group().execute(registered::countDown, registered::countDown);
        }
        return registered.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Apply thread.
    private void onPartitionChanged(long partition) {
        reconciler.onPartitionChanged(partition);
        watches.notifyChanged(partition);
    }

    @Override
    public TopicDefaults defaults() {
        return defaults;
    }

    @Override
    public TopicsView topics() {
        return topics.view();
    }

    @Override
    public ReplicationStatus replication() {
        return replicas;
    }

    @Override
    public int nodeId() {
        return node;
    }

    @Override
    public CompletableFuture<Result<TopicView>> dryRun(TopicChange change) {
        return changes.dryRun(change);
    }

    @Override
    public CompletableFuture<Result<TopicView>> change(TopicChange change) {
        return change(change, List.of());
    }

    @Override
    public CompletableFuture<Result<TopicView>> change(
            TopicChange change, List<List<Integer>> assignment) {
        return changes.change(change, assignment);
    }

    @Override
    public CompletableFuture<Result<TopicView>> reassign(
            int raftGroup, Map<String, List<Integer>> partitions, List<Integer> nodes) {
        return changes.reassign(raftGroup, partitions, nodes);
    }

    @Override
    public CompletableFuture<Boolean> electPreferredLeader(TopicView topic, int partition) {
        return elector.elect(topic.raftGroups().get(partition));
    }

    CompletableFuture<Result<TopicView>> deleteOffsetsTopic(String namespace) {
        return changes.deleteOffsetsTopic(namespace);
    }

    /// Must be called before the first [#append].
    void setTransactionStore(TransactionStateStore transactionStore) {
        appender.setTransactionStore(transactionStore);
    }

    /// Counts the partitions against the disk quota of their namespace, and enforces it.
    void useDiskQuota(DiskQuotaMonitor quota) {
        appender.setDiskQuota(quota);
        quota.addSource(new PartitionDiskUsage(lookup, topics::view));
    }

    /// Writes a transaction marker to a partition, whichever node leads it.
    ///
    /// @return whether the marker is durable, or the partition was deleted
    CompletableFuture<Boolean> endTransaction(
            long partition, long transaction, boolean commit, ByteBuffer marker) {
        return appender.endTransaction(partition, transaction, commit, marker);
    }

    /// Runs a slow task, such as decompressing records, on a worker thread.
    void submit(Runnable task) {
        workers.getLast().submit(task);
    }

    @Nullable PartitionRaftGroup ledGroup(TopicView topic, int partition) {
        return lookup.ledGroup(topic, partition);
    }

    @Override
    public @Nullable PartitionOffsets leaderOffsets(TopicView topic, int partition) {
        return offsetsIn(ledGroup(topic, partition), topic.partitionId(partition));
    }

    private static @Nullable PartitionOffsets offsetsIn(
            @Nullable PartitionRaftGroup group, long partition) {
        return group != null && group.machine().partition(partition) instanceof PartitionView view
                ? PartitionReader.offsetsOf(view, group.leaderEpoch())
                : null;
    }

    @Override
    public @Nullable PartitionOffsets recentOffsets(TopicView topic, int partition) {
        return offsets.recent(topic, partition);
    }

    @Override
    public CompletableFuture<Map<Long, PartitionOffsets>> currentOffsets(
            Collection<Long> partitions) {
        return offsets.current(partitions);
    }

    @Override
    public CompletableFuture<Boolean> awaitCurrentTopics() {
        return metaBarrier.awaitCurrent();
    }

    @Override
    public @Nullable PartitionOffsets localOffsets(TopicView topic, int partition) {
        return offsetsIn(lookup.localGroup(topic, partition), topic.partitionId(partition));
    }

    @Override
    public @Nullable Leadership leadership(TopicView topic, int partition) {
        PartitionRaftGroup group = lookup.localGroup(topic, partition);
        int epoch = group == null ? -1 : group.leaderEpoch();
        return epoch < 0 ? replicas.remoteLeader(topic, partition) : new Leadership(node, epoch);
    }

    @Override
    public SortedMap<Integer, String> remoteEndpoints(String head) {
        return remoteEndpoints.apply(head);
    }

    @Override
    public void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<Result<AppendedBatch>> done) {
        appender.append(topic, partition, batch, transaction, minInSync, done);
    }

    @Override
    public void appendOrForward(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<Result<AppendedBatch>> done) {
        appendWithinQuota(topic, partition, batch, null, done);
    }

    /// @param hold `null` to append the batch at once
    void appendWithinQuota(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Hold hold,
            Consumer<Result<AppendedBatch>> done) {
        if (appender.checkQuota(topic) instanceof Result<AppendedBatch> exceeded) {
            done.accept(exceeded);
        } else {
            forwarder.append(topic, partition, batch, hold, done);
        }
    }

    @Override
    public void appendAccepted(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<Result<AppendedBatch>> done) {
        forwarder.append(topic, partition, batch, null, done);
    }

    @Override
    public void read(ReadRequest read, Consumer<ReadOutcome> done) {
        PartitionRaftGroup group = ledGroupOrReject(read.topic(), read.partition(), done);
        if (group != null) {
            reader.read(group, read, done);
        }
    }

    @Override
    public void readOrForward(ReadRequest read, long maxWaitMs, Consumer<ReadOutcome> done) {
        forwardingReader.read(read, maxWaitMs, done);
    }

    @Override
    public CompletableFuture<Optional<TimedOffset>> offsetForTime(
            TopicView topic, int partition, long timeMs) {
        return forwardingReader.offsetForTime(topic, partition, timeMs);
    }

    @Override
    public CompletableFuture<Optional<TimedOffset>> offsetOfMaxTimestamp(
            TopicView topic, int partition) {
        PartitionRaftGroup group = ledGroup(topic, partition);
        return group == null
                ? CompletableFuture.failedFuture(
                        new IOException("This node is not the leader of the partition"))
                : timestampSearch(group, topic.partitionId(partition)).highest();
    }

    @Override
    public CompletableFuture<TierOffsets> tierOffsets(TopicView topic, int partition) {
        PartitionRaftGroup group = ledGroup(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partitionId(partition));
        return group == null || view == null
                ? CompletableFuture.failedFuture(
                        new IOException("This node is not the leader of the partition"))
                : CompletableFuture.supplyAsync(
                        () -> PartitionReader.tierOffsetsOf(view, group.machine().tier()),
                        codecs::submit);
    }

    void useTiers(TieredStorage tiers) {
        changes.useTiers(tiers);
    }

    private TimestampSearch timestampSearch(PartitionRaftGroup group, long partition) {

        return new TimestampSearch(
                () -> group.machine().partition(partition),
                group.payloads(partition),
                group.machine().tier(),
                codecs::submit,
                platform.clock());
    }

    @Override
    public long batchTimestamp(TopicView topic, int partition, long offset) {
        PartitionRaftGroup group = lookup.localGroup(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partitionId(partition));
        if (view == null || offset < view.start() || !view.isIndexedInHeap(offset)) {
            return -1;
        }
        List<BatchLocation> found = view.batches(offset, offset + 1, 1);
        return found.isEmpty() ? -1 : found.getFirst().maxTimestampMs();
    }

    @Override
    public CompletableFuture<TopicScan.Result> scan(TopicScan scan) {
        return new TopicScanner(this, scan, this::submit).start();
    }

    @Override
    public CompletableFuture<List<NewRecord.Produced>> produce(
            TopicView topic, List<NewRecord> records) {
        return new RecordProducer(this, topic, records, this::submit).start();
    }

    @Override
    public CompletableFuture<RecordSearch.Result> search(RecordSearch search) {
        var source = new PartitionSearchSource(this, search.topic(), search.partition());
        return new RecordSearcher(source, search, this::submit).start();
    }

    private @Nullable PartitionRaftGroup ledGroupOrReject(
            TopicView topic, int partition, Consumer<ReadOutcome> done) {
        PartitionRaftGroup group = ledGroup(topic, partition);
        if (group == null) {
            done.accept(
                    topic.hasPartition(partition)
                            ? new ReadOutcome.NotLeader()
                            : new ReadOutcome.NoPartition());
        }
        return group;
    }

    @Override
    public void truncate(
            TopicView topic, int partition, long before, Consumer<Result<AppendedBatch>> done) {
        PartitionRaftGroup group = ledGroup(topic, partition);
        if (group == null) {
            done.accept(
                    new Result.Rejected<>(
                            AppendError.NOT_LEADER,
                            "This node is not the leader of the partition"));
            return;
        }
        group.submit(
                PartitionCommandCodec.truncate(
                        topic.partitionId(partition), before < 0 ? Long.MAX_VALUE : before),
                true,
                done);
    }

    @Override
    public @Nullable EpochEnd endOfEpoch(TopicView topic, int partition, int epoch) {
        PartitionRaftGroup group = ledGroup(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partitionId(partition));
        int current = group == null ? -1 : group.leaderEpoch();
        if (view == null || current < 0) {
            return null;
        }
        long[] found = view.endOfEpoch(epoch, current);
        return new EpochEnd((int) found[0], found[1]);
    }

    @Override
    public int epochAt(TopicView topic, int partition, long offset) {
        PartitionRaftGroup group = ledGroup(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partitionId(partition));
        if (group == null || view == null) {
            return -1;
        }
        return offset >= view.end() ? group.leaderEpoch() : view.epochOf(offset);
    }

    @Override
    public AutoCloseable watch(Collection<Long> partitions, Runnable onChange) {
        return watches.add(partitions, onChange);
    }

    @Override
    public void close() {
        retention.close();
        compaction.stop();
        compactionTask.close();
        codecs.close();
        workers.forEach(WorkerPool::close);
        readAheadWorker.close();
    }

    /// Returns a live view of the local replicas.
    Collection<PartitionRaftGroup> partitionGroups() {
        return groups.values();
    }

    void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "codec-failed",
                "A compression codec cannot be loaded, so Kafka batches that need it are rejected",
                "Check that the installation has its lib/native directory, or that the temporary directory is not mounted noexec. Then restart the node.",
                validation::loadFailures);
    }
}
