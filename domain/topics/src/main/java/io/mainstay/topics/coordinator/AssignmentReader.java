package io.mainstay.topics.coordinator;

import static io.mainstay.topics.coordinator.LocalConsumerGroupAdmin.internalContext;

import io.mainstay.topics.api.PartitionAssignment;

import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the assignments of the groups that this node coordinates, in all three group protocols.
record AssignmentReader(GroupCoordinatorService service) {

    /// A classic group has no assignments while it rebalances.
    CompletableFuture<List<PartitionAssignment>> read(List<String> groups) {
        if (groups.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        var classic =
                service.describeGroups(internalContext(ApiKeys.DESCRIBE_GROUPS), groups)
                        .thenApply(all -> all.stream().flatMap(AssignmentReader::ofClassic));
        var consumer =
                service.consumerGroupDescribe(
                                internalContext(ApiKeys.CONSUMER_GROUP_DESCRIBE), groups)
                        .thenApply(all -> all.stream().flatMap(AssignmentReader::ofConsumer));
        var share =
                service.shareGroupDescribe(internalContext(ApiKeys.SHARE_GROUP_DESCRIBE), groups)
                        .thenApply(all -> all.stream().flatMap(AssignmentReader::ofShare));
        return classic.thenCombine(consumer, Stream::concat)
                .thenCombine(share, Stream::concat)
                .thenApply(Stream::toList);
    }

    private static Stream<PartitionAssignment> ofClassic(
            DescribeGroupsResponseData.DescribedGroup group) {
        if (!ConsumerProtocol.PROTOCOL_TYPE.equals(group.protocolType())) {
            return Stream.empty();
        }
        List<PartitionAssignment> assignments = new ArrayList<>();
        for (var member : group.members()) {
            partitionsByTopic(member.memberAssignment())
                    .forEach(
                            (topic, partitions) ->
                                    assignments.add(
                                            new PartitionAssignment(
                                                    group.groupId(),
                                                    member.memberId(),
                                                    topic,
                                                    partitions)));
        }
        return assignments.stream();
    }

    /// The group's leader, a client, has written the bytes, so they may be anything.
    private static Map<String, List<Integer>> partitionsByTopic(byte[] assignment) {
        try {
            return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment))
                    .partitions()
                    .stream()
                    .collect(
                            Collectors.groupingBy(
                                    TopicPartition::topic,
                                    Collectors.mapping(
                                            TopicPartition::partition, Collectors.toList())));
        } catch (RuntimeException unreadable) {
            return Map.of();
        }
    }

    private static Stream<PartitionAssignment> ofConsumer(
            ConsumerGroupDescribeResponseData.DescribedGroup group) {
        List<PartitionAssignment> assignments = new ArrayList<>();
        for (var member : group.members()) {
            for (var topic : member.assignment().topicPartitions()) {
                assignments.add(
                        new PartitionAssignment(
                                group.groupId(),
                                member.memberId(),
                                topic.topicName(),
                                topic.partitions()));
            }
        }
        return assignments.stream();
    }

    private static Stream<PartitionAssignment> ofShare(
            ShareGroupDescribeResponseData.DescribedGroup group) {
        List<PartitionAssignment> assignments = new ArrayList<>();
        for (var member : group.members()) {
            for (var topic : member.assignment().topicPartitions()) {
                assignments.add(
                        new PartitionAssignment(
                                group.groupId(),
                                member.memberId(),
                                topic.topicName(),
                                topic.partitions()));
            }
        }
        return assignments.stream();
    }
}
