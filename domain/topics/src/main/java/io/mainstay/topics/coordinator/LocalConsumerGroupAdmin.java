package io.mainstay.topics.coordinator;

import io.mainstay.common.Result;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.PartitionAssignment;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A [ConsumerGroupAdmin] for the groups that this node coordinates, backed by Kafka's coordinator
/// service.
///
/// @param ensureTopic creates `__consumer_offsets` if it does not exist yet
record LocalConsumerGroupAdmin(
        GroupCoordinatorService service,
        OffsetRequestHandler offsets,
        GroupOffsetService positions,
        TopicStore topicStore,
        Supplier<CompletableFuture<Boolean>> ensureTopic)
        implements ConsumerGroupAdmin {

    private static final int MAX_CONCURRENT_DESCRIBES = 64;

    private static final Comparator<GroupOffset> BY_PARTITION =
            Comparator.comparing(GroupOffset::topic).thenComparingInt(GroupOffset::partition);

    /// Builds the context of a request that the node itself issues.
    static RequestContext internalContext(ApiKeys key) {
        return new RequestContext(
                new RequestHeader(key, key.latestVersion(), "mainstay", 0),
                "mainstay",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("MAINSTAY"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    @Override
    public CompletableFuture<List<Group>> list() {
        return service.listGroups(internalContext(ApiKeys.LIST_GROUPS), new ListGroupsRequestData())
                .thenApply(
                        response ->
                                groupsOrThrow(response).stream()
                                        .map(
                                                item ->
                                                        new Group(
                                                                item.groupId(),
                                                                item.groupState(),
                                                                item.groupType()))
                                        .sorted(Comparator.comparing(Group::name))
                                        .toList());
    }

    /// Lists the groups of some partitions of `__consumer_offsets`. Fails unless this node
    /// coordinates them before and after, because Kafka's service skips the others silently.
    CompletableFuture<List<Group>> listIn(List<Integer> partitions) {
        return offsets.awaitCoordinating(partitions)
                .thenCompose(_ -> list())
                .thenCompose(all -> offsets.awaitCoordinating(partitions).thenApply(_ -> all))
                .thenApply(
                        all ->
                                all.stream()
                                        .filter(
                                                group ->
                                                        partitions.contains(
                                                                service.partitionFor(group.name())))
                                        .toList());
    }

    /// Throws if a partition is loading, because the list would be incomplete.
    private static List<ListedGroup> groupsOrThrow(ListGroupsResponseData response) {
        Errors.forCode(response.errorCode()).maybeThrow();
        return response.groups();
    }

    @Override
    public CompletableFuture<Details> describe(String name) {
        if (topicStore.topics().topic(ConsumerGroupCoordinator.TOPIC) == null) {
            return CompletableFuture.completedFuture(new Details(name, List.of(), List.of()));
        }
        return describeWithoutEnds(name)
                .thenCompose(group -> withEndOffsets(List.of(group)))
                .thenApply(List::getFirst);
    }

    private CompletableFuture<Details> describeWithoutEnds(String name) {
        return members(name)
                .thenCombine(
                        groupOffsets(name)
                                .thenCombine(
                                        shareGroupOffsets(name),
                                        LocalConsumerGroupAdmin::firstNonEmpty),
                        (members, groupOffsets) -> new Details(name, members, groupOffsets));
    }

    /// Describes the groups of [#listIn], without end offsets.
    CompletableFuture<List<Details>> describeIn(List<Integer> partitions) {
        return listIn(partitions)
                .thenCompose(groups -> describeEach(groups, this::describeWithoutEnds));
    }

    /// Describes the groups that are in use, and skips any that is unavailable.
    CompletableFuture<List<Details>> describeAvailable() {
        Function<String, CompletableFuture<Details>> orEmpty =
                name ->
                        describeWithoutEnds(name)
                                .exceptionally(_ -> new Details(name, List.of(), List.of()));
        return list().thenCompose(groups -> describeEach(groups, orEmpty))
                .thenCompose(all -> withEndOffsets(all.stream().filter(Details::isInUse).toList()));
    }

    /// Describes a few groups at a time, so that consumers' requests do not queue behind all of them.
    private static CompletableFuture<List<Details>> describeEach(
            List<Group> groups, Function<String, CompletableFuture<Details>> describe) {
        Queue<Details> described = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < groups.size(); from += MAX_CONCURRENT_DESCRIBES) {
            List<Group> some =
                    groups.subList(from, Math.min(groups.size(), from + MAX_CONCURRENT_DESCRIBES));
            Stream<CompletableFuture<Void>> requests =
                    some.stream()
                            .map(group -> describe.apply(group.name()).thenAccept(described::add));
            done =
                    done.thenCompose(
                            _ ->
                                    CompletableFuture.allOf(
                                            requests.toArray(CompletableFuture[]::new)));
        }
        return done.thenApply(
                _ -> described.stream().sorted(Comparator.comparing(Details::name)).toList());
    }

    CompletableFuture<List<PartitionAssignment>> assignments(List<String> groups) {
        return new AssignmentReader(service).read(groups);
    }

    /// A group uses one of three protocols.
    private CompletableFuture<List<Member>> members(String name) {
        CompletableFuture<List<Member>> classic =
                service.describeGroups(internalContext(ApiKeys.DESCRIBE_GROUPS), List.of(name))
                        .thenApply(
                                groups ->
                                        groups.stream()
                                                .flatMap(group -> group.members().stream())
                                                .map(
                                                        item ->
                                                                new Member(
                                                                        item.memberId(),
                                                                        item.clientId(),
                                                                        item.clientHost()))
                                                .toList());
        CompletableFuture<List<Member>> consumer =
                service.consumerGroupDescribe(
                                internalContext(ApiKeys.CONSUMER_GROUP_DESCRIBE), List.of(name))
                        .thenApply(
                                groups ->
                                        groups.stream()
                                                .flatMap(group -> group.members().stream())
                                                .map(
                                                        item ->
                                                                new Member(
                                                                        item.memberId(),
                                                                        item.clientId(),
                                                                        item.clientHost()))
                                                .toList());
        CompletableFuture<List<Member>> share =
                service.shareGroupDescribe(
                                internalContext(ApiKeys.SHARE_GROUP_DESCRIBE), List.of(name))
                        .thenApply(
                                groups ->
                                        groups.stream()
                                                .flatMap(group -> group.members().stream())
                                                .map(
                                                        item ->
                                                                new Member(
                                                                        item.memberId(),
                                                                        item.clientId(),
                                                                        item.clientHost()))
                                                .toList());
        return classic.thenCombine(consumer, LocalConsumerGroupAdmin::firstNonEmpty)
                .thenCombine(share, LocalConsumerGroupAdmin::firstNonEmpty);
    }

    private static <T> List<T> firstNonEmpty(List<T> item, List<T> other) {
        return item.isEmpty() ? other : item;
    }

    static String activeGroupMessage(String name) {
        return "Consumer group '%s' has active members; stop its consumers first".formatted(name);
    }

    @Override
    public CompletableFuture<ResetOutcome> resetOffsets(
            String name, TopicView topic, ResetTarget to, boolean dryRun) {
        return ensureTopic
                .get()
                .thenCompose(exists -> describe(name))
                .thenCompose(
                        group -> {
                            if (!group.members().isEmpty()) {
                                return CompletableFuture.completedFuture(
                                        new ResetOutcome.Rejected(activeGroupMessage(name)));
                            }
                            Map<Integer, Long> committed = new HashMap<>();
                            for (GroupOffset groupOffset : group.offsets()) {
                                if (groupOffset.topic().equals(topic.name())) {
                                    committed.put(groupOffset.partition(), groupOffset.offset());
                                }
                            }
                            return new GroupOffsetResetter(offsets, positions, topicStore)
                                    .reset(name, topic, to, dryRun, committed);
                        })
                .exceptionally(
                        failure -> new ResetOutcome.Rejected(ConsumerGroupAdmin.UNAVAILABLE));
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> delete(String name) {
        if (topicStore.topics().topic(ConsumerGroupCoordinator.TOPIC) == null) {
            return CompletableFuture.completedFuture(notFound(name));
        }
        return offsets.deleteGroups(internalContext(ApiKeys.DELETE_GROUPS), List.of(name))
                .thenApply(results -> deleteOutcome(name, results.iterator().next().errorCode()))
                .exceptionally(failure -> new Result.Unknown<>(UNAVAILABLE));
    }

    static Result<Result.Empty> notFound(String name) {
        return new Result.Rejected<>(
                Result.Kind.NOT_FOUND, "consumer group not found: '" + name + "'");
    }

    private static Result<Result.Empty> deleteOutcome(String name, short errorCode) {
        Errors error = Errors.forCode(errorCode);
        return switch (error) {
            case NONE -> Result.DONE;
            case GROUP_ID_NOT_FOUND -> notFound(name);
            case NON_EMPTY_GROUP ->
                    new Result.Rejected<>(Result.Kind.CONFLICT, activeGroupMessage(name));
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS ->
                    new Result.Unknown<>(UNAVAILABLE);
            default -> new Result.Unknown<>(error.message());
        };
    }

    private CompletableFuture<List<GroupOffset>> groupOffsets(String name) {
        return offsets.fetch(
                        internalContext(ApiKeys.OFFSET_FETCH),
                        new OffsetFetchRequestGroup().setGroupId(name).setTopics(null),
                        false)
                .thenApply(this::groupOffsets);
    }

    /// The start offsets of a share group; empty for any other group.
    private CompletableFuture<List<GroupOffset>> shareGroupOffsets(String name) {
        return service.describeShareGroupAllOffsets(
                        internalContext(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS),
                        new DescribeShareGroupOffsetsRequestGroup()
                                .setGroupId(name)
                                .setTopics(null))
                .thenApply(
                        group -> {
                            throwIfRetriable(group.errorCode());
                            List<GroupOffset> groupOffsets = new ArrayList<>();
                            for (var topic : group.topics()) {
                                for (var partition : topic.partitions()) {
                                    throwIfRetriable(partition.errorCode());
                                    groupOffsets.add(
                                            groupOffset(
                                                    topic.topicName(),
                                                    partition.partitionIndex(),
                                                    partition.startOffset()));
                                }
                            }
                            groupOffsets.removeIf(groupOffset -> groupOffset.offset() < 0);
                            groupOffsets.sort(BY_PARTITION);
                            return groupOffsets;
                        });
    }

    /// Other errors mean that there is no such share group or topic.
    private static void throwIfRetriable(short errorCode) {
        Errors error = Errors.forCode(errorCode);
        if (error.exception() instanceof RetriableException retriable
                && error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            throw retriable;
        }
    }

    private static GroupOffset groupOffset(String topic, int partition, long offset) {
        return new GroupOffset(topic, partition, offset, -1);
    }

    /// Adds the end offsets, with one query for each raft group.
    CompletableFuture<List<Details>> withEndOffsets(List<Details> groups) {
        List<Long> partitions =
                groups.stream()
                        .flatMap(group -> group.offsets().stream())
                        .map(this::partitionIdOf)
                        .distinct()
                        .toList();
        return topicStore
                .currentOffsets(partitions)
                .thenApply(
                        ranges -> groups.stream().map(group -> withEnds(group, ranges)).toList());
    }

    private Details withEnds(Details group, Map<Long, PartitionOffsets> ranges) {
        return new Details(
                group.name(),
                group.members(),
                group.offsets().stream()
                        .map(each -> withEnd(each, ranges.get(partitionIdOf(each))))
                        .toList());
    }

    private long partitionIdOf(GroupOffset committed) {
        TopicView topic = topicStore.topics().topic(committed.topic());
        return topic == null ? -1 : topic.partitionId(committed.partition());
    }

    private static GroupOffset withEnd(GroupOffset committed, @Nullable PartitionOffsets range) {
        return range == null
                ? committed
                : new GroupOffset(
                        committed.topic(), committed.partition(), committed.offset(), range.end());
    }

    private List<GroupOffset> groupOffsets(OffsetFetchResponseGroup group) {
        Errors.forCode(group.errorCode()).maybeThrow();
        List<GroupOffset> groupOffsets = new ArrayList<>();
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                groupOffsets.add(
                        groupOffset(
                                topic.name(),
                                partition.partitionIndex(),
                                partition.committedOffset()));
            }
        }
        // Some clients commit -1 for a partition that they have not read.
        groupOffsets.removeIf(groupOffset -> groupOffset.offset() < 0);
        groupOffsets.sort(BY_PARTITION);
        return groupOffsets;
    }
}
