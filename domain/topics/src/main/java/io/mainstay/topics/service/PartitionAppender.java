package io.mainstay.topics.service;

import io.mainstay.common.Check;
import io.mainstay.common.DiskQuota;
import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore.Leadership;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.batch.BatchValidator;
import io.mainstay.topics.batch.DelaySplitter;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.DeferredBatch;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.coordinator.TransactionStateStore;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.service.ProducerAppendHandler.Checks;
import io.mainstay.topics.state.TopicsMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The write path of partitions. Checks `min.insync.replicas`, validates the batch and admits its
/// producer, and then proposes the batch to the partition's raft group. Also writes transaction
/// markers. Thread-safe.
final class PartitionAppender {

    private final Platform platform;
    private final TopicsMachine topics;
    private final PartitionGroupLookup partitions;
    private final ReplicaTracker replicas;
    private final BatchValidationQueue validation;
    private final LeaderCalls leaders;
    private volatile @Nullable ProducerAppendHandler producers;
    private volatile DiskQuota diskQuota = DiskQuota.NONE;

    PartitionAppender(
            Platform platform,
            TopicsMachine topics,
            PartitionGroupLookup partitions,
            ReplicaTracker replicas,
            BatchValidationQueue validation,
            LeaderCalls leaders) {
        this.leaders = leaders;
        this.platform = platform;
        this.topics = topics;
        this.partitions = partitions;
        this.replicas = replicas;
        this.validation = validation;
    }

    /// Must be called before the first [#append].
    void setTransactionStore(TransactionStateStore transactionStore) {
        producers =
                new ProducerAppendHandler(
                        transactionStore,
                        platform.clock(),
                        platform.memory().store(StoreKind.PRODUCERS));
        leaders.serve(
                PartitionRpcs.MARKER, (led, marker, done) -> appendMarker(led.id(), marker, done));
    }

    void setDiskQuota(DiskQuota quota) {
        diskQuota = quota;
    }

    /// Returns a rejection if the topic's namespace has reached its disk quota.
    @Nullable Result<AppendedBatch> checkQuota(TopicView topic) {
        return diskQuota.rejection(topic.namespace()) instanceof String exceeded
                ? new Result.Rejected<>(AppendError.DISK_FULL, exceeded)
                : null;
    }

    private ProducerAppendHandler producers() {
        return Check.present(producers, "The transaction store is not set");
    }

    /// See [TopicStore#append].
    void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<Result<AppendedBatch>> done) {
        producers().onArrival(topic.partitionId(partition), batch);
        Consumer<Consumer<Result<AppendedBatch>>> write =
                then ->
                        validate(
                                topic,
                                partition,
                                batch,
                                then,
                                (valid, stored) ->
                                        appendValid(topic, partition, valid, transaction, stored));
        PartitionRaftGroup group = partitions.ledGroup(topic, partition);
        if (group == null) {
            done.accept(notLeaderRejection(topic, partition));
        } else if (checkQuota(topic) instanceof Result<AppendedBatch> exceeded) {
            done.accept(exceeded);
        } else if (minInSync) {
            appendWithMinInSync(group, topic, partition, write, done);
        } else {
            write.accept(done);
        }
    }

    /// Appends one of the node's own batches through a local replica, which forwards it if it is not
    /// the leader.
    void appendThrough(
            PartitionRaftGroup group,
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Hold hold,
            Consumer<Result<AppendedBatch>> done) {
        int epoch = group.lastLeaderEpoch();
        BiConsumer<ByteBuffer, Consumer<Result<AppendedBatch>>> store =
                (valid, stored) -> {
                    if (hold == null) {
                        write(group, epoch, topic, partition, valid, null, stored);
                    } else {
                        group.defer(
                                topic.partitionId(partition),
                                valid,
                                DeferredBatch.whole(hold, valid),
                                null,
                                stored);
                    }
                };
        appendWithMinInSync(
                group,
                topic,
                partition,
                then -> validate(topic, partition, batch, then, store),
                done);
    }

    /// See [TopicStoreService#endTransaction]. Every marker passes through
    /// the leader's [ProducerAppendHandler].
    CompletableFuture<Boolean> endTransaction(
            long partition, long transaction, boolean commit, ByteBuffer marker) {
        TopicView topic = topics.view().topicOf(partition);
        if (topic == null) {
            return CompletableFuture.completedFuture(topics.view().isDeleted(partition));
        }
        if (replicas.isLost(topic, TopicView.indexOf(partition))) {
            // Waiting would block the transaction in its other partitions forever.
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> stored = new CompletableFuture<>();
        Consumer<Result<Boolean>> done = result -> stored.complete(result.orElse(false));
        int group = topic.raftGroups().get(TopicView.indexOf(partition));
        var request =
                new PartitionRpcs.MarkerRequest(
                        partition, transaction, commit, PartitionRpcs.toArray(marker));
        leaders.call(group, PartitionRpcs.MARKER, request, done);
        return stored;
    }

    private void appendMarker(
            int raftGroup, PartitionRpcs.MarkerRequest request, Consumer<Result<Boolean>> done) {
        PartitionRaftGroup group = partitions.groups().get(raftGroup);
        Leadership leadership = group == null ? null : group.leadership();
        if (group == null || leadership == null) {
            done.accept(LeaderCalls.notLeader(raftGroup));
            return;
        }
        ByteBuffer marker = ByteBuffer.wrap(request.marker());
        producers().onMarker(request.partition(), BatchHeader.read(marker).producerId());
        ByteBuffer command =
                PartitionCommandCodec.append(
                        request.partition(),
                        leadership.epoch(),
                        request.commit() ? TransactionEnd.COMMIT : TransactionEnd.ABORT,
                        marker);
        group.appendMarker(
                command,
                request.transaction(),
                outcome -> done.accept(new Result.Applied<>(endsTransaction(outcome))));
    }

    /// A producer that was fenced meanwhile has no transaction in the partition.
    private static boolean endsTransaction(Result<AppendedBatch> marker) {
        return marker.isApplied()
                || (marker instanceof Result.Rejected<AppendedBatch> rejected
                        && rejected.reason() == AppendError.PRODUCER_FENCED);
    }

    private void appendWithMinInSync(
            PartitionRaftGroup group,
            TopicView topic,
            int partition,
            Consumer<Consumer<Result<AppendedBatch>>> write,
            Consumer<Result<AppendedBatch>> done) {
        group.inSyncGuard()
                .append(
                        topic,
                        () -> replicas.inSyncReplicas(topic, partition).size(),
                        () -> replicas.stateOf(topic, partition),
                        write,
                        done);
    }

    private void appendValid(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            Consumer<Result<AppendedBatch>> done) {
        DelaySplitter.Result delays =
                topic.setting(TopicSetting.DELAYED_DELIVERY_ENABLE).equals("true")
                        ? DelaySplitter.split(
                                batch, BatchPolicy.of(topic), platform.clock().wallMs())
                        : new DelaySplitter.Undelayed();
        if (delays instanceof DelaySplitter.Invalid(var rejection)) {
            done.accept(rejection);
            return;
        }
        // Only transactional batches wait for admission, so a deferred one needs no copy.
        DeferredBatch deferred = delays instanceof DelaySplitter.Delayed(var parts) ? parts : null;
        producers()
                .append(
                        topic.partitionId(partition),
                        batch,
                        transaction,
                        (admitted, checks, then) ->
                                write(topic, partition, admitted, deferred, checks, then),
                        done);
    }

    /// Passes the batch to store to `next`, or the rejection to `done`, on any thread.
    private void validate(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<Result<AppendedBatch>> done,
            BiConsumer<ByteBuffer, Consumer<Result<AppendedBatch>>> next) {
        int sentBytes = batch.remaining();
        BatchPolicy policy = BatchPolicy.of(topic);
        Result<AppendedBatch> rejected = BatchRules.validate(batch, policy.maxBatchBytes());
        if (rejected != null) {
            done.accept(rejected);
            return;
        }
        validation.submit(
                topic.partitionId(partition),
                batch,
                policy,
                platform.clock().wallMs(),
                result -> {
                    switch (result) {
                        case BatchValidator.Valid(ByteBuffer valid) ->
                                next.accept(
                                        valid, countingGrowth(valid.remaining() - sentBytes, done));
                        case BatchValidator.Invalid(var rejection) -> done.accept(rejection);
                    }
                });
    }

    private Consumer<Result<AppendedBatch>> countingGrowth(
            int bytes, Consumer<Result<AppendedBatch>> done) {
        if (bytes <= 0) {
            return done;
        }
        validation.onExpanded(bytes);
        return outcome -> {
            validation.onExpanded(-bytes);
            done.accept(outcome);
        };
    }

    private static Result.Rejected<AppendedBatch> notLeaderRejection(
            TopicView topic, int partition) {
        return topic.hasPartition(partition)
                ? new Result.Rejected<>(
                        AppendError.NOT_LEADER, "This node is not the leader of the partition")
                : new Result.Rejected<>(AppendError.NO_PARTITION, "The partition does not exist");
    }

    /// Held records have no offsets yet, and a response has only one for the whole batch.
    private static Result<AppendedBatch> withoutOffset(Result<AppendedBatch> outcome) {
        return outcome instanceof Result.Applied(AppendedBatch.Stored stored)
                ? new Result.Applied<>(new AppendedBatch.Stored(-1, stored.startOffset()))
                : outcome;
    }

    private void write(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable DeferredBatch deferred,
            @Nullable Checks checks,
            Consumer<Result<AppendedBatch>> done) {
        PartitionRaftGroup group = partitions.ledGroup(topic, partition);
        if (group == null) {
            done.accept(notLeaderRejection(topic, partition));
        } else if (deferred != null) {
            group.defer(
                    topic.partitionId(partition),
                    batch,
                    deferred,
                    checks,
                    outcome -> done.accept(withoutOffset(outcome)));
        } else {
            write(group, group.leaderEpoch(), topic, partition, batch, checks, done);
        }
    }

    private static void write(
            PartitionRaftGroup group,
            int leaderEpoch,
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Checks checks,
            Consumer<Result<AppendedBatch>> done) {
        group.append(
                topic.partitionId(partition),
                leaderEpoch,
                batch,
                topic.setting(TopicSetting.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime"),
                topic.isFlushedAsync() && !needsSync(BatchHeader.read(batch), checks),
                checks,
                done);
    }

    /// Transactions are synced in every flush mode. So are the node's own batches with a producer id,
    /// which move the messages of a queue transaction or a handoff exactly once.
    private static boolean needsSync(BatchHeader header, @Nullable Checks checks) {
        return header.isTransactional() || (header.hasProducer() && checks == null);
    }
}
