package io.mainstay.topics.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// The [GroupOffsetStore] of one namespace. Sends each request to the group's coordinator, and executes those that arrive there.
final class GroupOffsetService implements GroupOffsetStore {
    private static final long TIMEOUT_MS = 4_000;

    @Encoded
    record CommitRequest(
            String namespace,
            String group,
            List<Commit> commits,
            @Appended @Since(FormatLevel.V0_4) Map<Integer, String> filters) {}

    @Encoded
    record FetchRequest(String namespace, String group, long partition) {}

    static final RpcMethod<CommitRequest, String> COMMIT =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_COMMIT_OFFSETS,
                    TIMEOUT_MS,
                    FieldCodec.of(CommitRequest.class),
                    FieldCodec.TEXT);

    static final RpcMethod<FetchRequest, ReaderOffsets> FETCH =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_FETCH_OFFSET,
                    TIMEOUT_MS,
                    FieldCodec.of(FetchRequest.class),
                    FieldCodec.of(ReaderOffsets.class));

    private final OffsetRequestHandler offsets;
    private final CoordinatorPartitions partitions;
    private final LeaderCalls leaders;
    private final Clock clock;

    /// The latest pending commit of each group. A commit reads before it writes, so it waits for the previous one.
    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

    GroupOffsetService(
            OffsetRequestHandler offsets,
            CoordinatorPartitions partitions,
            LeaderCalls leaders,
            Clock clock) {
        this.offsets = offsets;
        this.partitions = partitions;
        this.leaders = leaders;
        this.clock = clock;
    }

    static void serve(LeaderCalls leaders, Function<String, GroupOffsetService> byNamespace) {
        leaders.serve(
                COMMIT,
                (led, request, done) ->
                        respond(
                                led.id(),
                                byNamespace.apply(request.namespace).onCommit(request),
                                done));
        leaders.serve(
                FETCH,
                (led, request, done) ->
                        respond(
                                led.id(),
                                byNamespace.apply(request.namespace).onFetch(request),
                                done));
    }

    static <A> void respond(int raftGroup, CompletableFuture<A> result, Consumer<Result<A>> done) {
        var _ =
                result.whenComplete(
                        (value, failure) ->
                                done.accept(
                                        failure == null
                                                ? new Result.Applied<>(value)
                                                : LeaderCalls.notLeader(raftGroup)));
    }

    @Override
    public CompletableFuture<String> commit(
            String group, List<Commit> commits, Map<Integer, String> filters) {
        return call(group, COMMIT, new CommitRequest(offsets.namespace(), group, commits, filters))
                .exceptionally(
                        _ ->
                                "The group coordinator is loading, unreachable or low on disk space; try again");
    }

    @Override
    public CompletableFuture<Position> fetch(String group, long partition) {
        return call(group, FETCH, new FetchRequest(offsets.namespace(), group, partition))
                .thenApply(ReaderOffsets::position);
    }

    <Q, A> CompletableFuture<A> call(String group, RpcMethod<Q, A> method, Q request) {
        return partitions
                .ensureTopic()
                .thenCompose(
                        exists -> {
                            if (!exists) {
                                return fail(ConsumerGroupAdmin.UNAVAILABLE);
                            }
                            int raftGroup =
                                    partitions.raftGroupOf(
                                            offsets.topics().get(),
                                            offsets.service().partitionFor(group));
                            CompletableFuture<Result<A>> response = new CompletableFuture<>();
                            leaders.callIdempotent(raftGroup, method, request, response::complete);
                            return response.thenApply(
                                    result ->
                                            result.orElse(
                                                    GroupOffsetService::fail,
                                                    GroupOffsetService::fail));
                        });
    }

    private static <T> T fail(String message) {
        throw new CoordinatorNotAvailableException(message);
    }

    private CompletableFuture<ReaderOffsets> onFetch(FetchRequest request) {
        return read(request.group, List.of(request.partition))
                .thenApply(
                        stored ->
                                stored.getOrDefault(
                                        request.partition, new ReaderOffsets(NONE, "")));
    }

    private CompletableFuture<String> onCommit(CommitRequest request) {
        CompletableFuture<String> finished = new CompletableFuture<>();
        CompletableFuture<String> previous = pending.put(request.group, finished);
        return (previous == null ? completedFuture("") : previous)
                .thenCompose(
                        _ ->
                                read(
                                        request.group,
                                        request.commits.stream()
                                                .map(Commit::partition)
                                                .distinct()
                                                .toList()))
                .thenCompose(stored -> write(request, stored))
                .whenComplete(
                        (_, _) -> {
                            pending.remove(request.group, finished);
                            finished.complete("");
                        });
    }

    /// The result lacks the partitions of deleted topics.
    CompletableFuture<Map<Long, ReaderOffsets>> read(String group, List<Long> ids) {
        return read(group, ids, false);
    }

    /// @param isStable whether to include the writes that are enqueued, and wait for them
    CompletableFuture<Map<Long, ReaderOffsets>> read(
            String group, List<Long> ids, boolean isStable) {
        TopicsView known = offsets.topics().get();
        return ids.stream().allMatch(id -> known.topicOf(id) != null)
                ? read(group, ids, isStable, known)
                : partitions
                        .topicStore()
                        .awaitCurrentTopics()
                        .thenCompose(
                                current ->
                                        current
                                                ? read(group, ids, isStable, offsets.topics().get())
                                                : fail(ConsumerGroupAdmin.UNAVAILABLE));
    }

    private CompletableFuture<Map<Long, ReaderOffsets>> read(
            String group, List<Long> ids, boolean isStable, TopicsView topics) {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup().setGroupId(group);
        for (long id : ids) {
            if (topics.topicOf(id) instanceof TopicView topic) {
                request.topics()
                        .add(
                                new OffsetFetchRequestTopics()
                                        .setName(topic.name())
                                        .setPartitionIndexes(List.of(TopicView.indexOf(id))));
            }
        }
        return offsets.fetch(
                        LocalConsumerGroupAdmin.internalContext(ApiKeys.OFFSET_FETCH),
                        request,
                        isStable)
                .thenApply(response -> byPartition(response, topics));
    }

    private static Map<Long, ReaderOffsets> byPartition(
            OffsetFetchResponseGroup response, TopicsView topics) {
        Errors.forCode(response.errorCode()).maybeThrow();
        Map<Long, ReaderOffsets> stored = new TreeMap<>();
        for (var entry : response.topics()) {
            TopicView topic =
                    Check.present(
                            topics.topic(entry.name()),
                            "An offset of a topic that was not requested");
            for (var partition : entry.partitions()) {
                Errors.forCode(partition.errorCode()).maybeThrow();
                stored.put(
                        topic.partitionId(partition.partitionIndex()),
                        new ReaderOffsets(
                                partition.committedOffset(),
                                Objects.requireNonNullElse(partition.metadata(), "")));
            }
        }
        return stored;
    }

    private CompletableFuture<String> write(
            CommitRequest request, Map<Long, ReaderOffsets> stored) {
        Map<Long, ReaderOffsets> previous = Map.copyOf(stored);
        for (Commit commit : request.commits) {
            stored.computeIfPresent(
                    commit.partition(),
                    (_, before) ->
                            before.apply(
                                    commit, request.filters.get(commit.reader()), clock.wallMs()));
        }
        boolean isUnchanged =
                request.commits.stream().noneMatch(commit -> commit.reader() == NO_READER)
                        && positionsOf(previous).equals(positionsOf(stored));
        // Like an ack, progress may use the disk's reserve. Idle consumers would use it up, and
        // their offsets are stored whether or not the write succeeds.
        return isUnchanged
                ? write(request.group, stored).exceptionally(_ -> "")
                : offsets.partitions()
                        .get(offsets.service().partitionFor(request.group))
                        .withDiskReserve(() -> write(request.group, stored));
    }

    private static Map<Long, Position> positionsOf(Map<Long, ReaderOffsets> stored) {
        Map<Long, Position> positions = new TreeMap<>();
        stored.forEach((id, each) -> positions.put(id, each.position()));
        return positions;
    }

    private CompletableFuture<String> write(String group, Map<Long, ReaderOffsets> stored) {
        Map<String, OffsetCommitRequestTopic> byTopic = new TreeMap<>();
        stored.forEach(
                (id, next) -> {
                    if (offsets.topics().get().topicOf(id) instanceof TopicView topic) {
                        byTopic.computeIfAbsent(
                                        topic.name(),
                                        name -> new OffsetCommitRequestTopic().setName(name))
                                .partitions()
                                .add(
                                        new OffsetCommitRequestPartition()
                                                .setPartitionIndex(TopicView.indexOf(id))
                                                .setCommittedOffset(next.offset())
                                                .setCommittedMetadata(next.metadata()));
                    }
                });
        OffsetCommitRequestData request =
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setTopics(new ArrayList<>(byTopic.values()));
        return offsets.commit(
                        LocalConsumerGroupAdmin.internalContext(ApiKeys.OFFSET_COMMIT),
                        request.duplicate())
                .thenCompose(
                        response ->
                                switch (GroupOffsetResetter.firstError(response)) {
                                    // Kafka's members have the group.
                                    case UNKNOWN_MEMBER_ID ->
                                            offsets.commitBesideMembers(request, clock.wallMs())
                                                    .exceptionally(Errors::forException)
                                                    .thenApply(error -> errorOf(group, error));
                                    default -> completedFuture(errorOf(group, response));
                                });
    }

    static String errorOf(String group, OffsetCommitResponseData response) {
        return errorOf(group, GroupOffsetResetter.firstError(response));
    }

    private static String errorOf(String group, Errors error) {
        return switch (error) {
            case NONE -> "";
            case NOT_COORDINATOR,
                    NOT_LEADER_OR_FOLLOWER,
                    REQUEST_TIMED_OUT,
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS ->
                    fail(error.message());
            case UNKNOWN_MEMBER_ID, GROUP_SUBSCRIBED_TO_TOPIC, GROUP_ID_NOT_FOUND ->
                    GroupOffsetStore.inUseError(group);
            default -> error.message();
        };
    }
}
