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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// Implements the state and offset lookups of Kafka's share group coordinator on top of
/// [ShareProgressStore] and [TopicStore].
///
/// @param topicStore the topics of the namespace
record SharePersister(String namespace, ShareProgressStore store, TopicStore topicStore)
        implements Persister, PartitionMetadataClient {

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
        ShareProgress before = store.progress(key);
        int stored = before == null ? -1 : before.epoch();
        if (startOffset < 0) {
            return store.initialize(key, Math.max(epoch, stored), startOffset);
        }
        return store.initialize(key, Math.max(epoch, stored + 1), startOffset)
                .thenApply(
                        applied -> {
                            // This replica may have lagged and chosen an epoch that was in use.
                            ShareProgress after = store.progress(key);
                            return applied && after != null && after.start() == startOffset;
                        });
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
        request.groupTopicPartitionData()
                .topicsData()
                .forEach(
                        topic -> {
                            ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult result =
                                    new ReadShareGroupStateSummaryResponseData
                                                    .ReadStateSummaryResult()
                                            .setTopicId(topic.topicId());
                            topic.partitions()
                                    .forEach(
                                            partitionData ->
                                                    result.partitions()
                                                            .add(
                                                                    summary(
                                                                            key(
                                                                                    group,
                                                                                    topic.topicId(),
                                                                                    partitionData
                                                                                            .partition()),
                                                                            partitionData
                                                                                    .partition())));
                            response.results().add(result);
                        });
        return CompletableFuture.completedFuture(ReadShareGroupStateSummaryResult.from(response));
    }

    private ReadShareGroupStateSummaryResponseData.PartitionResult summary(
            @Nullable ShareGroupPartition key, int partition) {
        ReadShareGroupStateSummaryResponseData.PartitionResult result =
                new ReadShareGroupStateSummaryResponseData.PartitionResult()
                        .setPartition(partition);
        ShareProgress progress = key == null ? null : store.progress(key);
        return progress == null
                ? result.setStartOffset(ShareProgress.UNKNOWN)
                : result.setStateEpoch(progress.epoch())
                        .setStartOffset(progress.start())
                        .setDeliveryCompleteCount((int) progress.settledAfterStart());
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

    /// Reads the local replicas, which may lag.
    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<OffsetResponse>> all = new HashMap<>();
        for (TopicPartition partition : partitions) {
            TopicView topic = topicStore.topics().topic(partition.topic());
            PartitionOffsets offsets =
                    topic == null ? null : topicStore.localOffsets(topic, partition.partition());
            all.put(
                    partition,
                    CompletableFuture.completedFuture(
                            offsets == null
                                    ? new OffsetResponse(-1, Errors.UNKNOWN_TOPIC_OR_PARTITION)
                                    : new OffsetResponse(offsets.end(), Errors.NONE)));
        }
        return all;
    }

    @Override
    public void close() {
        // Holds no resources.
    }
}
