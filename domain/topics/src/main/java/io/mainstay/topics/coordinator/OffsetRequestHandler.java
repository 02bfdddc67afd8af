package io.mainstay.topics.coordinator;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.TransactionScope;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs.Verification;
import io.mainstay.topics.coordinator.TransactionGuards.Guard;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Commits and fetches the offsets of consumer groups, with the checks that Kafka's coordinator
/// leaves to its broker. Thread-safe.
///
/// A fetched offset is never older than a commit that was acknowledged before the fetch began.
/// Transactional offsets take effect only with their own transaction.
///
/// @param events the event thread, which owns `partitions`
record OffsetRequestHandler(
        String namespace,
        GroupCoordinatorService service,
        CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
        Executor events,
        List<GroupCoordinatorPartition> partitions,
        RaftGroup meta,
        Supplier<TopicsView> topics,
        TransactionStateStore transactions,
        OffsetWriteGuard writes) {

    private static final BufferSupplier BUFFERS = BufferSupplier.NO_CACHING;

    /// Versions of TxnOffsetCommit.
    private static final int SINCE_ABORTABLE = 4;

    private static final int SINCE_IMPLICIT_ADD = 5;

    private <T> CompletableFuture<T> onPartition(
            int partition, Function<GroupCoordinatorPartition, CompletableFuture<T>> step) {
        return CompletableFuture.completedFuture(partitions.get(partition))
                .thenComposeAsync(step, events);
    }

    /// Fails unless this node is the current coordinator of all these partitions.
    CompletableFuture<Void> awaitCoordinating(List<Integer> indexes) {
        return CompletableFuture.allOf(
                indexes.stream()
                        .map(index -> onPartition(index, GroupCoordinatorPartition::awaitCurrent))
                        .toArray(CompletableFuture[]::new));
    }

    CompletableFuture<OffsetDeleteResponseData> delete(
            AuthorizableRequestContext context, OffsetDeleteRequestData request) {
        var unknown = UnknownPartitionFilter.remove(request, topics.get());
        return writes.write(
                        List.of(request.groupId()),
                        () -> service.deleteOffsets(context, request, BUFFERS))
                .thenApply(response -> unknown.merge(response).build().data());
    }

    CompletableFuture<DeletableGroupResultCollection> deleteGroups(
            AuthorizableRequestContext context, List<String> groups) {
        return writes.write(groups, () -> service.deleteGroups(context, groups, BUFFERS));
    }

    /// Reports errors in the response instead of failing.
    CompletableFuture<OffsetFetchResponseGroup> fetch(
            AuthorizableRequestContext context,
            OffsetFetchRequestGroup group,
            boolean requireStable) {
        // Offsets are stored with the id of their topic, so the view of topics must be current too.
        CompletableFuture<Boolean> topicsCurrent = TransactionStateStore.awaitCaughtUp(meta);
        return onPartition(
                        service.partitionFor(group.groupId()),
                        GroupCoordinatorPartition::awaitCurrent)
                .thenCompose(current -> topicsCurrent)
                .thenCompose(
                        current ->
                                current
                                        ? read(context, group, requireStable)
                                        : CompletableFuture.failedFuture(
                                                Errors.COORDINATOR_NOT_AVAILABLE.exception()))
                .exceptionally(
                        failure ->
                                OffsetFetchResponse.groupError(
                                        group,
                                        Errors.forException(failure),
                                        context.requestVersion()));
    }

    private CompletableFuture<OffsetFetchResponseGroup> read(
            AuthorizableRequestContext context,
            OffsetFetchRequestGroup group,
            boolean requireStable) {
        TopicsView snapshot = topics.get();
        if (group.topics() == null) {
            return service.fetchOffsets(context, group, requireStable)
                    .thenApply(
                            all ->
                                    all.setTopics(
                                            all.topics().stream()
                                                    .filter(
                                                            topic ->
                                                                    snapshot.topic(topic.name())
                                                                            != null)
                                                    .toList()));
        }
        for (var topic : group.topics()) {
            TopicView view = snapshot.topic(topic.name());
            if (view != null) {
                topic.setTopicId(TopicImage.idOf(view));
            }
        }
        return service.fetchOffsets(context, group, requireStable);
    }

    CompletableFuture<OffsetCommitResponseData> commit(
            AuthorizableRequestContext context, OffsetCommitRequestData request) {
        OffsetCommitResponseData unknown = UnknownPartitionFilter.remove(request, topics.get());
        if (request.topics().isEmpty()) {
            return CompletableFuture.completedFuture(unknown);
        }
        return writes.write(
                        List.of(request.groupId()),
                        () -> service.commitOffsets(context, request, BUFFERS))
                .thenApply(known -> UnknownPartitionFilter.merge(unknown, known));
    }

    /// Commits for a client of another protocol while the group has Kafka members. Skips the topics
    /// that they consume, and then returns `GROUP_SUBSCRIBED_TO_TOPIC`.
    CompletableFuture<Errors> commitBesideMembers(OffsetCommitRequestData request, long nowMs) {
        NonMemberCommit commit = new NonMemberCommit(request, topics.get(), nowMs);
        TopicPartition partition =
                new TopicPartition(
                        ConsumerGroupCoordinator.TOPIC, service.partitionFor(request.groupId()));
        return writes.write(
                List.of(request.groupId()),
                () ->
                        runtime.scheduleWriteOperation(
                                "commit-beside-members", partition, commit::applyTo));
    }

    CompletableFuture<TxnOffsetCommitResponseData> commit(
            AuthorizableRequestContext context, TxnOffsetCommitRequestData request) {
        TxnOffsetCommitResponseData unknown = UnknownPartitionFilter.remove(request, topics.get());
        if (request.topics().isEmpty()) {
            return CompletableFuture.completedFuture(unknown);
        }
        int index = service.partitionFor(request.groupId());
        CompletableFuture<TxnOffsetCommitResponseData> known =
                request.groupId().isEmpty()
                        ? rejected(request, Errors.INVALID_GROUP_ID)
                        : onPartition(
                                index,
                                partition -> verifyAndCommit(context, request, index, partition));
        return known.thenApply(response -> UnknownPartitionFilter.merge(unknown, response));
    }

    private CompletableFuture<TxnOffsetCommitResponseData> verifyAndCommit(
            AuthorizableRequestContext context,
            TxnOffsetCommitRequestData request,
            int index,
            GroupCoordinatorPartition partition) {
        if (!partition.isLeader()) {
            return rejected(request, Errors.NOT_COORDINATOR);
        }
        int version = context.requestVersion();
        Producer producer = new Producer(request.producerId(), request.producerEpoch());
        TransactionalWrite write =
                new TransactionalWrite(
                        QualifiedName.of(namespace, request.transactionalId()),
                        version >= SINCE_IMPLICIT_ADD);
        Guard guard = partition.guards().acquire(producer.id(), false);
        return transactions
                .verify(write, producer, List.of(), List.of(index))
                .thenApply(Verification::outcome)
                .thenComposeAsync(
                        outcome ->
                                partition.guards().release(guard, outcome instanceof Done)
                                        ? service.commitTransactionalOffsets(
                                                context, request, BUFFERS)
                                        : rejected(request, error(outcome, version)),
                        events);
    }

    private static CompletableFuture<TxnOffsetCommitResponseData> rejected(
            TxnOffsetCommitRequestData request, Errors error) {
        return CompletableFuture.completedFuture(
                TxnOffsetCommitRequest.getErrorResponse(request, error));
    }

    /// @param outcome [Done] if the transaction's state changed during the verification
    private static Errors error(Outcome outcome, int version) {
        if (!(outcome instanceof Rejected rejection)) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        return switch (rejection.reason()) {
            case FENCED -> Errors.INVALID_PRODUCER_EPOCH;

            case UNKNOWN_PRODUCER -> Errors.INVALID_PRODUCER_ID_MAPPING;
            case WRONG_STATE ->
                    version >= SINCE_ABORTABLE
                            ? Errors.TRANSACTION_ABORTABLE
                            : Errors.INVALID_TXN_STATE;
            case BUSY ->
                    version >= SINCE_IMPLICIT_ADD
                            ? Errors.CONCURRENT_TRANSACTIONS
                            : Errors.COORDINATOR_NOT_AVAILABLE;
            case NOT_COORDINATOR, UNAVAILABLE, TOO_MANY_IDS -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }

    /// Writes the marker of a transaction, unless that transaction is complete already.
    ///
    /// @return whether the marker is durable or no longer needed
    CompletableFuture<Boolean> endTransaction(int index, Producer producer, boolean commit) {
        return writeMarkerIf(
                found -> found.isPresent() && needsMarker(found.get(), index, producer, commit),
                index,
                producer,
                commit);
    }

    /// Aborts a producer's pending offsets unless its transaction includes the partition. Release
    /// 0.2.0 accepted such offsets, and they would block stable fetches forever.
    CompletableFuture<Boolean> abortIfOrphaned(int index, Producer producer) {
        return writeMarkerIf(
                found -> found.isEmpty() || !found.get().groups().contains(index),
                index,
                producer,
                false);
    }

    /// @param needed evaluated on the current state of the producer's transaction
    private CompletableFuture<Boolean> writeMarkerIf(
            Predicate<Optional<TransactionScope>> needed,
            int index,
            Producer producer,
            boolean commit) {
        return onPartition(
                index,
                partition -> {
                    Guard guard = partition.guards().acquire(producer.id(), true);
                    return transactions
                            .find(producer.id())
                            .thenComposeAsync(
                                    found -> {
                                        boolean current = found instanceof Result.Applied;
                                        boolean due = found.map(needed::test).orElse(false);
                                        return partition.guards().release(guard, due)
                                                ? writeMarker(index, producer, commit)
                                                : CompletableFuture.completedFuture(
                                                        current && !due);
                                    },
                                    events);
                });
    }

    private static boolean needsMarker(
            TransactionScope transaction, int index, Producer producer, boolean commit) {
        return transaction.state() == (commit ? State.COMMITTING : State.ABORTING)
                && transaction.producer().equals(producer)
                && transaction.groups().contains(index);
    }

    private CompletableFuture<Boolean> writeMarker(int index, Producer producer, boolean commit) {
        return service.completeTransaction(
                        new TopicPartition(ConsumerGroupCoordinator.TOPIC, index),
                        producer.id(),
                        producer.epoch(),
                        0,
                        commit ? TransactionResult.COMMIT : TransactionResult.ABORT,
                        (short) 0)
                .handle((done, failed) -> failed == null);
    }
}
