package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.PartitionProducers;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.TransactionScope;
import io.mainstay.topics.coordinator.TransactionCoordinator;
import io.mainstay.topics.coordinator.TransactionStateStore;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Implements [PartitionProducers] for the partitions that this node leads: lists their producers,
/// and aborts a transaction that hangs because a record arrived after it had ended.
record HangingTransactions(
        TopicStoreService topicStore, TransactionStateStore transactions, Clock clock)
        implements PartitionProducers {

    @Override
    public void list(
            TopicView topic, int partition, Consumer<@Nullable List<ActiveProducer>> done) {
        PartitionRaftGroup group = topicStore.ledGroup(topic, partition);
        if (group == null) {
            done.accept(null);
            return;
        }
        // A partition's producer state is confined to the apply thread.
        group.group()
                .execute(
                        () -> done.accept(group.machine().producers(topic.partitionId(partition))),
                        () -> done.accept(null));
    }

    @Override
    public CompletableFuture<AbortResult> abortHanging(
            TopicView topic, int partition, Producer producer) {
        return transactions
                .find(producer.id())
                .thenCompose(
                        result ->
                                result
                                                        instanceof
                                                        Result.Applied<Optional<TransactionScope>>(
                                                                var found)
                                                && topicStore.ledGroup(topic, partition) != null
                                        ? abort(topic.partitionId(partition), producer, found)
                                        : CompletableFuture.completedFuture(
                                                AbortResult.NOT_LEADER));
    }

    private CompletableFuture<AbortResult> abort(
            long id, Producer producer, Optional<TransactionScope> transaction) {
        if (transaction.isPresent() && transaction.get().partitions().contains(id)) {
            return CompletableFuture.completedFuture(AbortResult.STILL_OPEN);
        }
        ByteBuffer marker = TransactionCoordinator.marker(clock.wallMs(), producer, false);
        return topicStore
                .endTransaction(id, 0, false, marker)
                .thenApply(stored -> stored ? AbortResult.DONE : AbortResult.NOT_LEADER);
    }
}
