package io.mainstay.head.kafka;

import io.mainstay.platform.Disk;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;

/// Handles DescribeLogDirs, ElectLeaders and partition reassignments. The cluster places replicas
/// and elects leaders automatically, so requested changes are rejected with an explanation.
record PartitionPlacementCalls(TopicStore logs, Disk disk) {

    private static final long UNKNOWN = -1;

    void describeLogDirs(KafkaCall call) {
        DescribeLogDirsRequestData request = call.data(DescribeLogDirsRequestData.class);
        DescribeLogDirsResult logDir = new DescribeLogDirsResult().setLogDir(disk.describe(""));
        try {
            logDir.setTotalBytes(disk.totalBytes()).setUsableBytes(disk.usableBytes());
        } catch (IOException e) {
            logDir.setTotalBytes(UNKNOWN).setUsableBytes(UNKNOWN);
        }
        for (TopicView topic : logs.topics().all()) {
            DescribableLogDirTopic requested =
                    request.topics() == null ? null : request.topics().find(topic.name());
            if (request.topics() != null && requested == null) {
                continue;
            }
            DescribeLogDirsTopic topicResult = new DescribeLogDirsTopic().setName(topic.name());
            for (int i = 0; i < topic.partitions(); i++) {
                PartitionOffsets position = logs.localOffsets(topic, i);
                if (position != null && (requested == null || requested.partitions().contains(i))) {
                    topicResult
                            .partitions()
                            .add(
                                    new DescribeLogDirsPartition()
                                            .setPartitionIndex(i)
                                            .setPartitionSize(position.bytes()));
                }
            }
            if (!topicResult.partitions().isEmpty()) {
                logDir.topics().add(topicResult);
            }
        }
        call.respond(new DescribeLogDirsResponseData().setResults(List.of(logDir)));
    }

    void electLeaders(KafkaCall call) {
        ElectLeadersRequestData request = call.data(ElectLeadersRequestData.class);
        if (request.electionType() != ElectionType.PREFERRED.value
                && request.electionType() != ElectionType.UNCLEAN.value) {
            throw new InvalidRequestException("Unknown election type " + request.electionType());
        }
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        if (request.topicPartitions() != null) {
            for (TopicPartitions topic : request.topicPartitions()) {
                ReplicaElectionResult topicResult =
                        new ReplicaElectionResult().setTopic(topic.topic());
                response.replicaElectionResults().add(topicResult);
                TopicView view = logs.topics().topic(topic.topic());
                topic.partitions()
                        .forEach(
                                partition ->
                                        topicResult
                                                .partitionResult()
                                                .add(electionResult(view, partition)));
            }
        }
        call.respond(response);
    }

    private PartitionResult electionResult(@Nullable TopicView topic, int partition) {
        PartitionResult result = new PartitionResult().setPartitionId(partition);
        if (topic == null || !topic.hasPartition(partition)) {
            return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("Partition does not exist");
        }
        return logs.leadership(topic, partition) == null
                ? result.setErrorCode(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE.code())
                        .setErrorMessage(
                                "Partition has no leader; its replicas elect one automatically once a majority of their nodes is up")
                : result.setErrorCode(Errors.ELECTION_NOT_NEEDED.code())
                        .setErrorMessage(
                                "Partition already has a leader; use 'mainstay cluster rebalance' to move leaders");
    }

    /// Always reports no reassignments: topic replicas move together with those of all queues, not
    /// per partition.
    void listReassignments(KafkaCall call) {
        call.respond(new ListPartitionReassignmentsResponseData());
    }

    void alterReassignments(KafkaCall call) {
        AlterPartitionReassignmentsResponseData response =
                new AlterPartitionReassignmentsResponseData();
        for (ReassignableTopic topic :
                call.data(AlterPartitionReassignmentsRequestData.class).topics()) {
            ReassignableTopicResponse topicResult =
                    new ReassignableTopicResponse().setName(topic.name());
            response.responses().add(topicResult);
            TopicView view = logs.topics().topic(topic.name());
            topic.partitions()
                    .forEach(
                            partition ->
                                    topicResult
                                            .partitions()
                                            .add(reassignmentResult(view, partition)));
        }
        call.respond(response);
    }

    private ReassignablePartitionResponse reassignmentResult(
            @Nullable TopicView topic, ReassignablePartition requested) {
        ReassignablePartitionResponse result =
                new ReassignablePartitionResponse().setPartitionIndex(requested.partitionIndex());
        if (topic == null || !topic.hasPartition(requested.partitionIndex())) {
            return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("Partition does not exist");
        }
        if (requested.replicas() == null) {
            return result.setErrorCode(Errors.NO_REASSIGNMENT_IN_PROGRESS.code())
                    .setErrorMessage("No reassignment is in progress");
        }
        TopicStore.Leadership leadership = logs.leadership(topic, requested.partitionIndex());
        List<Integer> replicas =
                leadership == null ? List.of(logs.nodeId()) : leadership.replicas();
        return replicas.size() == requested.replicas().size()
                        && new HashSet<>(replicas).equals(new HashSet<>(requested.replicas()))
                ? result
                : result.setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
                        .setErrorMessage(
                                "Replicas of all topics are hosted on nodes %s; use 'mainstay cluster replace' to move a node's replicas to another node"
                                        .formatted(new TreeSet<>(replicas)));
    }
}
