package io.mainstay.head.kafka;

import io.mainstay.platform.Disk;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReplicationStatus;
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
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;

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
        boolean preferred = request.electionType() == ElectionType.PREFERRED.value;
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        if (request.topicPartitions() == null) {
            for (TopicView topic : logs.topics().all()) {
                ReplicaElectionResult result =
                        electionResults(topic.name(), indexesOf(topic), preferred);
                result.partitionResult()
                        .removeIf(each -> each.errorCode() == Errors.ELECTION_NOT_NEEDED.code());
                if (!result.partitionResult().isEmpty()) {
                    response.replicaElectionResults().add(result);
                }
            }
        } else {
            for (TopicPartitions topic : request.topicPartitions()) {
                response.replicaElectionResults()
                        .add(electionResults(topic.topic(), topic.partitions(), preferred));
            }
        }
        call.respond(response);
    }

    private static List<Integer> indexesOf(TopicView topic) {
        return IntStream.range(0, topic.partitions()).boxed().toList();
    }

    private ReplicaElectionResult electionResults(
            String name, List<Integer> partitions, boolean preferred) {
        ReplicaElectionResult results = new ReplicaElectionResult().setTopic(name);
        TopicView topic = logs.topics().topic(name);
        for (int partition : partitions) {
            results.partitionResult().add(electionResult(topic, partition, preferred));
        }
        return results;
    }

    private PartitionResult electionResult(
            @Nullable TopicView topic, int partition, boolean preferred) {
        PartitionResult result = new PartitionResult().setPartitionId(partition);
        if (topic == null || !topic.hasPartition(partition)) {
            return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("Partition does not exist");
        }
        Errors failure =
                preferred
                        ? Errors.PREFERRED_LEADER_NOT_AVAILABLE
                        : Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
        TopicStore.Leadership leader = logs.leadership(topic, partition);
        if (leader == null) {
            return result.setErrorCode(failure.code())
                    .setErrorMessage(
                            "Partition has no leader; its replicas elect one automatically once a majority of their nodes is up");
        }
        boolean isNeeded = preferred && prefersOtherLeader(topic, partition, leader.node());
        return result.setErrorCode((isNeeded ? failure : Errors.ELECTION_NOT_NEEDED).code())
                .setErrorMessage(
                        "Partition already has a leader; use 'mainstay cluster rebalance' to move leaders");
    }

    private boolean prefersOtherLeader(TopicView topic, int partition, int node) {
        int preferred = logs.replication().preferredLeader(topic, partition);
        return preferred >= 0 && preferred != node;
    }

    /// Reports the partitions whose raft groups the cluster is moving.
    void listReassignments(KafkaCall call) {
        var requested = call.data(ListPartitionReassignmentsRequestData.class).topics();
        ListPartitionReassignmentsResponseData response =
                new ListPartitionReassignmentsResponseData();
        if (requested == null) {
            for (TopicView topic : logs.topics().all()) {
                addReassignments(topic, indexesOf(topic), response);
            }
        } else {
            for (var each : requested) {
                TopicView topic = logs.topics().topic(each.name());
                if (topic != null) {
                    addReassignments(topic, each.partitionIndexes(), response);
                }
            }
        }
        call.respond(response);
    }

    private void addReassignments(
            TopicView topic,
            List<Integer> partitions,
            ListPartitionReassignmentsResponseData response) {
        OngoingTopicReassignment ongoing = new OngoingTopicReassignment().setName(topic.name());
        for (int partition : partitions) {
            ReplicationStatus.Reassignment move = logs.replication().reassignment(topic, partition);
            if (move != null) {
                ongoing.partitions()
                        .add(
                                new OngoingPartitionReassignment()
                                        .setPartitionIndex(partition)
                                        .setReplicas(logs.replication().replicas(topic, partition))
                                        .setAddingReplicas(move.adding())
                                        .setRemovingReplicas(move.removing()));
            }
        }
        if (!ongoing.partitions().isEmpty()) {
            response.topics().add(ongoing);
        }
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
        if (logs.replication().reassignment(topic, requested.partitionIndex()) != null) {
            return result.setErrorCode(Errors.REASSIGNMENT_IN_PROGRESS.code())
                    .setErrorMessage(
                            "The cluster is moving the partition with its raft group, which a Kafka client cannot change or cancel; see 'mainstay cluster status'");
        }
        if (requested.replicas() == null) {
            return result.setErrorCode(Errors.NO_REASSIGNMENT_IN_PROGRESS.code())
                    .setErrorMessage("No reassignment is in progress");
        }
        List<Integer> replicas = logs.replication().replicas(topic, requested.partitionIndex());
        return replicas.size() == requested.replicas().size()
                        && new HashSet<>(replicas).equals(new HashSet<>(requested.replicas()))
                        && !replicas.isEmpty()
                        && !prefersOtherLeader(
                                topic, requested.partitionIndex(), requested.replicas().getFirst())
                ? result
                : result.setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
                        .setErrorMessage(
                                "The partition is hosted on nodes %s, with the preferred leader first, and moves only with its raft group; use 'mainstay cluster replace' to move a node's replicas to another node"
                                        .formatted(replicas));
    }
}
