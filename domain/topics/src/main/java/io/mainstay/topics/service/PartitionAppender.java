package io.mainstay.topics.service;

import io.mainstay.common.Check;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.AppendOutcome;
import io.mainstay.topics.api.AppendOutcome.Reason;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore.Leadership;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.batch.BatchValidator;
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
    private volatile @Nullable ProducerAppendHandler producers;

    PartitionAppender(
            Platform platform,
            TopicsMachine topics,
            PartitionGroupLookup partitions,
            ReplicaTracker replicas,
            BatchValidationQueue validation) {
        this.platform = platform;
        this.topics = topics;
        this.partitions = partitions;
        this.replicas = replicas;
        this.validation = validation;
    }

    /// Must be called before the first [#append].
    void setTransactionStore(TransactionStateStore transactionStore) {
        producers = new ProducerAppendHandler(transactionStore);
    }

    /// See [TopicStore#append].
    void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<AppendOutcome> done) {
        Check.present(producers, "The transaction store is not set")
                .onArrival(topic.partitionId(partition), batch);
        Consumer<Consumer<AppendOutcome>> write =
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
        } else if (minInSync) {
            appendWithMinInSync(group, topic, partition, write, done);
        } else {
            write.accept(done);
        }
    }

    /// See [TopicStore#appendOrForward].
    void appendOrForward(
            TopicView topic, int partition, ByteBuffer batch, Consumer<AppendOutcome> done) {
        PartitionRaftGroup group = partitions.localGroup(topic, partition);
        Leadership leadership = group == null ? null : group.leadership();
        if (group == null || leadership == null) {
            done.accept(notLeaderRejection(topic, partition));
        } else {
            appendWithMinInSync(
                    group,
                    topic,
                    partition,
                    then ->
                            validate(
                                    topic,
                                    partition,
                                    batch,
                                    then,
                                    (valid, stored) ->
                                            write(
                                                    group,
                                                    leadership.epoch(),
                                                    topic,
                                                    partition,
                                                    valid,
                                                    null,
                                                    stored)),
                    done);
        }
    }

    /// See [TopicStoreService#endTransaction].
    CompletableFuture<Boolean> endTransaction(
            long partition, long transaction, boolean commit, ByteBuffer marker) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        TopicsView now = topics.view();
        TopicView topic = now.topic(TopicView.numberOf(partition));
        if (topic == null) {
            done.complete(now.wasCreated(TopicView.numberOf(partition)));
            return done;
        }
        PartitionRaftGroup group = partitions.localGroup(topic, TopicView.indexOf(partition));
        Leadership leadership = group == null ? null : group.leadership();
        if (group == null || leadership == null) {
            done.complete(false);
            return done;
        }
        ByteBuffer command =
                PartitionCommandCodec.append(
                        partition,
                        leadership.epoch(),
                        commit ? TransactionEnd.COMMIT : TransactionEnd.ABORT,
                        marker);
        // A producer that was fenced meanwhile has no transaction in the partition.
        group.appendMarker(
                command,
                transaction,
                outcome ->
                        done.complete(
                                outcome instanceof AppendOutcome.Stored
                                        || outcome instanceof AppendOutcome.Duplicate
                                        || (outcome instanceof AppendOutcome.Rejected rejected
                                                && rejected.reason() == Reason.PRODUCER_FENCED)));
        return done;
    }

    private void appendWithMinInSync(
            PartitionRaftGroup group,
            TopicView topic,
            int partition,
            Consumer<Consumer<AppendOutcome>> write,
            Consumer<AppendOutcome> done) {
        group.inSyncGuard()
                .append(topic, () -> replicas.inSyncReplicas(topic, partition).size(), write, done);
    }

    private void appendValid(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            Consumer<AppendOutcome> done) {
        Check.present(producers, "The transaction store is not set")
                .append(
                        topic.partitionId(partition),
                        batch,
                        transaction,
                        (admitted, checks, then) -> write(topic, partition, admitted, checks, then),
                        done);
    }

    /// Passes the batch to store to `next`, or the rejection to `done`, on any thread.
    private void validate(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<AppendOutcome> done,
            BiConsumer<ByteBuffer, Consumer<AppendOutcome>> next) {
        int sentBytes = batch.remaining();
        BatchPolicy policy = BatchPolicy.of(topic);
        AppendOutcome rejected = BatchRules.validate(batch, policy.maxBatchBytes());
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

    private Consumer<AppendOutcome> countingGrowth(int bytes, Consumer<AppendOutcome> done) {
        if (bytes <= 0) {
            return done;
        }
        validation.onExpanded(bytes);
        return outcome -> {
            validation.onExpanded(-bytes);
            done.accept(outcome);
        };
    }

    private static AppendOutcome.Rejected notLeaderRejection(TopicView topic, int partition) {
        return topic.hasPartition(partition)
                ? new AppendOutcome.Rejected(
                        Reason.NOT_LEADER, "This node is not the leader of the partition")
                : new AppendOutcome.Rejected(Reason.NO_PARTITION, "The partition does not exist");
    }

    private void write(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Checks checks,
            Consumer<AppendOutcome> done) {
        PartitionRaftGroup group = partitions.ledGroup(topic, partition);
        if (group == null) {
            done.accept(notLeaderRejection(topic, partition));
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
            Consumer<AppendOutcome> done) {
        group.append(
                topic.partitionId(partition),
                leaderEpoch,
                batch,
                topic.setting(TopicSetting.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime"),
                checks,
                done);
    }
}
