package io.mainstay.topics.namespace;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.NamespaceLimits;
import io.mainstay.topics.api.NewRecord;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicDefaults;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.rules.TopicRules;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// The topics of one namespace. Operations on a [TopicView] need no translation, because a view
/// can only come from [#topics].
public final class NamespacedTopicStore implements TopicStore {

    private final String namespace;
    private final TopicStore cluster;
    private final NamespaceLimits limits;
    private final TopicQuota quota;

    /// Create one for each namespace, because it counts the pending creations.
    public NamespacedTopicStore(String namespace, TopicStore cluster, NamespaceLimits limits) {
        this.namespace = namespace;
        this.cluster = cluster;
        this.limits = limits;
        this.quota = new TopicQuota(namespace, limits, () -> cluster.topics().in(namespace));
    }

    @Override
    public TopicDefaults defaults() {
        return cluster.defaults();
    }

    @Override
    public TopicsView topics() {
        return cluster.topics().in(namespace);
    }

    @Override
    public CompletableFuture<Result<TopicView>> change(TopicChange change) {
        return submit(change, cluster::change);
    }

    @Override
    public CompletableFuture<Result<TopicView>> dryRun(TopicChange change) {
        return submit(change, cluster::dryRun);
    }

    @Override
    public CompletableFuture<Result<TopicView>> change(
            TopicChange change, List<List<Integer>> assignment) {
        return submit(change, qualified -> cluster.change(qualified, assignment));
    }

    @Override
    public CompletableFuture<Result<TopicView>> reassign(
            int raftGroup, Map<String, List<Integer>> partitions, List<Integer> nodes) {
        Map<String, List<Integer>> stored = new TreeMap<>();
        partitions.forEach((name, indexes) -> stored.put(StoredNames.of(namespace, name), indexes));
        return cluster.reassign(raftGroup, stored, nodes);
    }

    @Override
    public CompletableFuture<Boolean> electPreferredLeader(TopicView topic, int partition) {
        return cluster.electPreferredLeader(topic, partition);
    }

    private CompletableFuture<Result<TopicView>> submit(
            TopicChange change,
            Function<TopicChange, CompletableFuture<Result<TopicView>>> action) {
        Result<TopicView> rejected = validate(change);
        return rejected == null
                ? quota.runWithin(change, () -> action.apply(qualify(change)))
                : CompletableFuture.completedFuture(rejected);
    }

    private @Nullable Result<TopicView> validate(TopicChange change) {
        if (QualifiedName.isReserved(change.name())) {
            return TopicRules.validateName(change.name());
        }
        return change instanceof TopicChange.Create && !limits.exists(namespace)
                ? new Result.Rejected<>(
                        TopicError.NOT_FOUND, "Namespace '%s' does not exist".formatted(namespace))
                : null;
    }

    private TopicChange qualify(TopicChange change) {
        String stored = StoredNames.of(namespace, change.name());
        return switch (change) {
            case TopicChange.Create create ->
                    new TopicChange.Create(
                            stored,
                            create.partitions(),
                            create.settings(),
                            create.replicationFactor());
            case TopicChange.Delete _ -> new TopicChange.Delete(stored);
            case TopicChange.Grow grow -> new TopicChange.Grow(stored, grow.partitions());
            case TopicChange.Configure configure ->
                    new TopicChange.Configure(stored, configure.settings());
        };
    }

    private @Nullable TransactionalWrite qualify(@Nullable TransactionalWrite write) {
        if (write == null) {
            return null;
        }
        String stored = StoredNames.of(namespace, write.transactionalId());
        return namespace.equals(NamespaceName.DEFAULT)
                ? write
                : new TransactionalWrite(stored, write.addsPartition());
    }

    @Override
    public int nodeId() {
        return cluster.nodeId();
    }

    @Override
    public @Nullable Leadership leadership(TopicView topic, int partition) {
        return cluster.leadership(topic, partition);
    }

    @Override
    public ReplicationStatus replication() {
        return cluster.replication();
    }

    @Override
    public SortedMap<Integer, String> remoteEndpoints(String head) {
        return cluster.remoteEndpoints(head);
    }

    @Override
    public @Nullable PartitionOffsets leaderOffsets(TopicView topic, int partition) {
        return cluster.leaderOffsets(topic, partition);
    }

    @Override
    public @Nullable PartitionOffsets recentOffsets(TopicView topic, int partition) {
        return cluster.recentOffsets(topic, partition);
    }

    @Override
    public CompletableFuture<Map<Long, PartitionOffsets>> currentOffsets(
            Collection<Long> partitions) {
        return cluster.currentOffsets(partitions);
    }

    @Override
    public CompletableFuture<Boolean> awaitCurrentTopics() {
        return cluster.awaitCurrentTopics();
    }

    @Override
    public @Nullable PartitionOffsets localOffsets(TopicView topic, int partition) {
        return cluster.localOffsets(topic, partition);
    }

    @Override
    public void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<Result<AppendedBatch>> done) {
        cluster.append(topic, partition, batch, qualify(transaction), minInSync, done);
    }

    @Override
    public void appendOrForward(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<Result<AppendedBatch>> done) {
        cluster.appendOrForward(topic, partition, batch, done);
    }

    @Override
    public void appendAccepted(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<Result<AppendedBatch>> done) {
        cluster.appendAccepted(topic, partition, batch, done);
    }

    @Override
    public void read(ReadRequest read, Consumer<ReadOutcome> done) {
        cluster.read(read, done);
    }

    @Override
    public void readOrForward(ReadRequest read, long maxWaitMs, Consumer<ReadOutcome> done) {
        cluster.readOrForward(read, maxWaitMs, done);
    }

    @Override
    public CompletableFuture<Optional<TimedOffset>> offsetForTime(
            TopicView topic, int partition, long timeMs) {
        return cluster.offsetForTime(topic, partition, timeMs);
    }

    @Override
    public CompletableFuture<Optional<TimedOffset>> offsetOfMaxTimestamp(
            TopicView topic, int partition) {
        return cluster.offsetOfMaxTimestamp(topic, partition);
    }

    @Override
    public CompletableFuture<TierOffsets> tierOffsets(TopicView topic, int partition) {
        return cluster.tierOffsets(topic, partition);
    }

    @Override
    public long batchTimestamp(TopicView topic, int partition, long offset) {
        return cluster.batchTimestamp(topic, partition, offset);
    }

    @Override
    public CompletableFuture<TopicScan.Result> scan(TopicScan scan) {
        return cluster.scan(scan);
    }

    @Override
    public CompletableFuture<List<NewRecord.Produced>> produce(
            TopicView topic, List<NewRecord> records) {
        return cluster.produce(topic, records);
    }

    @Override
    public CompletableFuture<RecordSearch.Result> search(RecordSearch search) {
        return cluster.search(search);
    }

    @Override
    public void truncate(
            TopicView topic, int partition, long before, Consumer<Result<AppendedBatch>> done) {
        cluster.truncate(topic, partition, before, done);
    }

    @Override
    public @Nullable EpochEnd endOfEpoch(TopicView topic, int partition, int epoch) {
        return cluster.endOfEpoch(topic, partition, epoch);
    }

    @Override
    public int epochAt(TopicView topic, int partition, long offset) {
        return cluster.epochAt(topic, partition, offset);
    }

    @Override
    public AutoCloseable watch(Collection<Long> partitions, Runnable onChange) {
        return cluster.watch(partitions, onChange);
    }
}
