package io.mainstay.topics.coordinator;

import io.mainstay.common.QualifiedName;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.ShareProgressStore;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// Implements the state and offset lookups of Kafka's share group coordinator on top of
/// [ShareProgressStore] and [TopicStore].
///
/// @param topicStore the topics of the namespace
record SharePersister(String namespace, ShareProgressStore store, TopicStore topicStore)
        implements Persister, PartitionMetadataClient {
    private static final CompletableFuture<Optional<ShareProgress>> NO_PROGRESS =
            CompletableFuture.completedFuture(Optional.empty());

    private @Nullable ShareGroupPartition key(String group, Uuid topic, int partition) {
        TopicView view =
                topicStore
                        .topics()
                        .topic(
                                new UUID(
                                        topic.getMostSignificantBits(),
                                        topic.getLeastSignificantBits()));
        return view == null || !view.hasPartition(partition)
                ? null
                : new ShareGroupPartition(
                        QualifiedName.of(namespace, group), view.partitionId(partition));
    }

    private static short errorCode(boolean done) {
        return (done ? Errors.NONE : Errors.COORDINATOR_NOT_AVAILABLE).code();
    }

    /// Calls `change` for each partition.
    ///
    /// @param change returns whether it succeeded
    /// @param done builds the result from the error codes, by topic and partition
    private <P extends PartitionIdData, R> CompletableFuture<R> forEachPartition(
            GroupTopicPartitionData<P> request,
            java.util.function.BiFunction<ShareGroupPartition, P, CompletableFuture<Boolean>>
                    change,
            java.util.function.Function<Map<Uuid, Map<Integer, Short>>, R> done) {
        Map<Uuid, Map<Integer, CompletableFuture<Boolean>>> all = new HashMap<>();
        List<CompletableFuture<Boolean>> futures = new ArrayList<>();
        for (TopicData<P> topic : request.topicsData()) {
            Map<Integer, CompletableFuture<Boolean>> byPartition = new HashMap<>();
            for (P partition : topic.partitions()) {
                ShareGroupPartition key =
                        key(request.groupId(), topic.topicId(), partition.partition());
                CompletableFuture<Boolean> future =
                        key == null
                                ? CompletableFuture.completedFuture(false)
                                : change.apply(key, partition);
                byPartition.put(partition.partition(), future);
                futures.add(future);
            }
            all.put(topic.topicId(), byPartition);
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(
                        nothing -> {
                            Map<Uuid, Map<Integer, Short>> errors = new HashMap<>();
                            all.forEach(
                                    (topic, byPartition) -> {
                                        Map<Integer, Short> errorCodes = new HashMap<>();
                                        byPartition.forEach(
                                                (index, future) ->
                                                        errorCodes.put(
                                                                index, errorCode(future.join())));
                                        errors.put(topic, errorCodes);
                                    });
                            return done.apply(errors);
                        });
    }

    /// Sets a group's start offset in a partition.
    ///
    /// The store treats a repeated epoch as a retry and ignores it, but the coordinator resets
    /// offsets without raising the epoch. An explicit offset therefore gets a new epoch.
    private CompletableFuture<Boolean> initialize(
            ShareGroupPartition key, int epoch, long startOffset) {
        return store.progress(key)
                .thenApply(before -> before.map(ShareProgress::epoch).orElse(-1))
                .thenCompose(stored -> initializeAfter(stored, key, epoch, startOffset))
                .exceptionally(_ -> false);
    }

    private CompletableFuture<Boolean> initializeAfter(
            int stored, ShareGroupPartition key, int epoch, long startOffset) {
        if (startOffset < 0) {
            return store.initialize(key, Math.max(epoch, stored), startOffset);
        }
        // A concurrent reset may have chosen the same epoch.
        return store.initialize(key, Math.max(epoch, stored + 1), startOffset)
                .thenCompose(applied -> applied ? store.progress(key) : NO_PROGRESS)
                .thenApply(after -> after.isPresent() && after.get().start() == startOffset);
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        return forEachPartition(
                request.groupTopicPartitionData(),
                (key, data) -> initialize(key, data.stateEpoch(), data.startOffset()),
                errors -> {
                    InitializeShareGroupStateResponseData response =
                            new InitializeShareGroupStateResponseData();
                    errors.forEach(
                            (topic, byPartition) -> {
                                InitializeShareGroupStateResponseData.InitializeStateResult result =
                                        new InitializeShareGroupStateResponseData
                                                        .InitializeStateResult()
                                                .setTopicId(topic);
                                byPartition.forEach(
                                        (partition, error) ->
                                                result.partitions()
                                                        .add(
                                                                new InitializeShareGroupStateResponseData
                                                                                .PartitionResult()
                                                                        .setPartition(partition)
                                                                        .setErrorCode(error)));
                                response.results().add(result);
                            });
                    return InitializeShareGroupStateResult.from(response);
                });
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(
            DeleteShareGroupStateParameters request) {
        return forEachPartition(
                request.groupTopicPartitionData(),
                (key, data) -> store.delete(key),
                errors -> {
                    DeleteShareGroupStateResponseData response =
                            new DeleteShareGroupStateResponseData();
                    errors.forEach(
                            (topic, byPartition) -> {
                                DeleteShareGroupStateResponseData.DeleteStateResult result =
                                        new DeleteShareGroupStateResponseData.DeleteStateResult()
                                                .setTopicId(topic);
                                byPartition.forEach(
                                        (partition, error) ->
                                                result.partitions()
                                                        .add(
                                                                new DeleteShareGroupStateResponseData
                                                                                .PartitionResult()
                                                                        .setPartition(partition)
                                                                        .setErrorCode(error)));
                                response.results().add(result);
                            });
                    return DeleteShareGroupStateResult.from(response);
                });
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        ReadShareGroupStateSummaryResponseData response =
                new ReadShareGroupStateSummaryResponseData();
        List<CompletableFuture<?>> reads = new ArrayList<>();
        for (var topic : request.groupTopicPartitionData().topicsData()) {
            var topicResult =
                    new ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult()
                            .setTopicId(topic.topicId());
            response.results().add(topicResult);
            for (var partition : topic.partitions()) {
                var result =
                        new ReadShareGroupStateSummaryResponseData.PartitionResult()
                                .setPartition(partition.partition());
                topicResult.partitions().add(result);
                reads.add(summarize(key(group, topic.topicId(), partition.partition()), result));
            }
        }
        // An error of one partition would be reported as "no offset", so the whole read fails.
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .handle(
                        (_, failure) -> {
                            if (failure != null) {
                                throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
                            }
                            return ReadShareGroupStateSummaryResult.from(response);
                        });
    }

    private CompletableFuture<?> summarize(
            @Nullable ShareGroupPartition key,
            ReadShareGroupStateSummaryResponseData.PartitionResult result) {
        result.setStartOffset(ShareProgress.UNKNOWN);
        return (key == null ? NO_PROGRESS : store.progress(key))
                .thenAccept(
                        found ->
                                found.ifPresent(
                                        progress ->
                                                result.setStateEpoch(progress.epoch())
                                                        .setStartOffset(progress.start())
                                                        .setDeliveryCompleteCount(
                                                                (int)
                                                                        progress
                                                                                .settledAfterStart())));
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(
            ReadShareGroupStateParameters request) {
        return unsupported();
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(
            WriteShareGroupStateParameters request) {
        return unsupported();
    }

    private static <T> CompletableFuture<T> unsupported() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(
                        "Partition leaders access share group state directly, not through the persister"));
    }

    @Override
    public void stop() {
        // Holds no resources.
    }

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<OffsetResponse>> all = new HashMap<>();
        Map<TopicPartition, Long> ids = new HashMap<>();
        for (TopicPartition partition : partitions) {
            TopicView topic = topicStore.topics().topic(partition.topic());
            if (topic != null && topic.hasPartition(partition.partition())) {
                ids.put(partition, topic.partitionId(partition.partition()));
            } else {
                all.put(
                        partition,
                        CompletableFuture.completedFuture(
                                new OffsetResponse(-1, Errors.UNKNOWN_TOPIC_OR_PARTITION)));
            }
        }
        var offsets = topicStore.currentOffsets(ids.values());
        ids.forEach(
                (partition, id) ->
                        all.put(
                                partition,
                                offsets.thenApply(found -> latestOffset(found.get(id)))));
        return all;
    }

    private static OffsetResponse latestOffset(@Nullable PartitionOffsets offsets) {
        return offsets == null
                ? new OffsetResponse(-1, Errors.LEADER_NOT_AVAILABLE)
                : new OffsetResponse(offsets.end(), Errors.NONE);
    }

    @Override
    public void close() {
        // Holds no resources.
    }
}
