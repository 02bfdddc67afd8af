package io.mainstay.head.kafka;

import io.mainstay.platform.Disk;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.errors.ApiException;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// Handles DescribeLogDirs, ElectLeaders and partition reassignments. Both kinds of change apply to
/// the whole raft group of a partition.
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
        List<CompletableFuture<?>> pending = new ArrayList<>();
        if (request.topicPartitions() == null) {
            for (TopicView topic : logs.topics().all()) {
                ReplicaElectionResult result =
                        electionResults(topic.name(), indexesOf(topic), preferred, pending);
                result.partitionResult()
                        .removeIf(each -> each.errorCode() == Errors.ELECTION_NOT_NEEDED.code());
                if (!result.partitionResult().isEmpty()) {
                    response.replicaElectionResults().add(result);
                }
            }
        } else {
            for (TopicPartitions topic : request.topicPartitions()) {
                response.replicaElectionResults()
                        .add(
                                electionResults(
                                        topic.topic(), topic.partitions(), preferred, pending));
            }
        }
        TopicCalls.whenAll(pending, () -> call.respond(response));
    }

    private static List<Integer> indexesOf(TopicView topic) {
        return IntStream.range(0, topic.partitions()).boxed().toList();
    }

    private ReplicaElectionResult electionResults(
            String name,
            List<Integer> partitions,
            boolean preferred,
            List<CompletableFuture<?>> pending) {
        ReplicaElectionResult results = new ReplicaElectionResult().setTopic(name);
        TopicView topic = logs.topics().topic(name);
        for (int partition : partitions) {
            results.partitionResult().add(electionResult(topic, partition, preferred, pending));
        }
        return results;
    }

    private PartitionResult electionResult(
            @Nullable TopicView topic,
            int partition,
            boolean preferred,
            List<CompletableFuture<?>> pending) {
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
        int wanted = logs.replication().preferredLeader(topic, partition);
        if (!preferred || wanted < 0 || wanted == leader.node()) {
            return result.setErrorCode(Errors.ELECTION_NOT_NEEDED.code())
                    .setErrorMessage(
                            "Partition already has a leader; use 'mainstay cluster rebalance' to move leaders");
        }
        result.setErrorMessage(null);
        pending.add(
                logs.electPreferredLeader(topic, partition)
                        .thenAccept(
                                isElected -> {
                                    if (!isElected) {
                                        result.setErrorCode(failure.code())
                                                .setErrorMessage(
                                                        "The preferred leader, node %d, is down, lagging or drained, or has no Kafka listener"
                                                                .formatted(wanted));
                                    }
                                }));
        return result;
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

    /// The partitions of one raft group that a request assigns to the same nodes.
    private record Target(int raftGroup, List<Integer> nodes) {}

    private record Reassigned(String topic, ReassignablePartitionResponse result) {}

    void alterReassignments(KafkaCall call) {
        var request = call.data(AlterPartitionReassignmentsRequestData.class);
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        Map<Target, List<Reassigned>> byTarget = new LinkedHashMap<>();
        for (ReassignableTopic topic : request.topics()) {
            ReassignableTopicResponse topicResult =
                    new ReassignableTopicResponse().setName(topic.name());
            response.responses().add(topicResult);
            for (ReassignablePartition partition : topic.partitions()) {
                var result =
                        new ReassignablePartitionResponse()
                                .setPartitionIndex(partition.partitionIndex());
                topicResult.partitions().add(result);
                try {
                    byTarget.computeIfAbsent(
                                    targetOf(topic.name(), partition), _ -> new ArrayList<>())
                            .add(new Reassigned(topic.name(), result));
                } catch (ApiException invalid) {
                    result.setErrorCode(Errors.forException(invalid).code())
                            .setErrorMessage(invalid.getMessage());
                }
            }
        }
        List<CompletableFuture<?>> pending = new ArrayList<>();
        byTarget.forEach((target, partitions) -> pending.add(reassign(target, partitions)));
        TopicCalls.whenAll(pending, () -> call.respond(response));
    }

    private CompletableFuture<?> reassign(Target target, List<Reassigned> partitions) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        for (Reassigned each : partitions) {
            byTopic.computeIfAbsent(each.topic, _ -> new ArrayList<>())
                    .add(each.result.partitionIndex());
        }
        BiConsumer<Errors, @Nullable String> onError =
                (error, message) ->
                        partitions.forEach(
                                each ->
                                        each.result
                                                .setErrorCode(error.code())
                                                .setErrorMessage(message));
        return logs.reassign(target.raftGroup, byTopic, target.nodes)
                .thenAccept(outcome -> TopicCalls.report(outcome, _ -> {}, onError));
    }

    private Target targetOf(String name, ReassignablePartition requested) {
        TopicView topic = logs.topics().topic(name);
        int partition = requested.partitionIndex();
        if (topic == null || !topic.hasPartition(partition)) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("Partition does not exist");
        }
        List<Integer> nodes =
                requested.replicas() == null
                        ? nodesBeforeMove(topic, partition)
                        : requested.replicas();
        Set<Integer> allowed = logs.replication().dataNodes();
        if (!allowed.containsAll(nodes) || Set.copyOf(nodes).size() != nodes.size()) {
            throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
                    "Replicas %s must be distinct and among the nodes %s; use 'mainstay cluster replace' to move a node's replicas to a new node"
                            .formatted(nodes, allowed));
        }
        int count = logs.replication().replicaCount(topic, partition);
        if (nodes.size() != count) {
            throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
                    "A reassignment cannot change the replication factor: the partition has %d replica(s), not %d"
                            .formatted(count, nodes.size()));
        }
        return new Target(topic.raftGroups().get(partition), nodes);
    }

    /// A cancellation assigns the partition to the nodes that it had.
    private List<Integer> nodesBeforeMove(TopicView topic, int partition) {
        ReplicationStatus.Reassignment move = logs.replication().reassignment(topic, partition);
        if (move == null) {
            throw Errors.NO_REASSIGNMENT_IN_PROGRESS.exception("No reassignment is in progress");
        }
        if (move.adding().size() != move.removing().size()) {
            throw Errors.REASSIGNMENT_IN_PROGRESS.exception(
                    "The move cannot be cancelled: it is a repair, or a new replica is already a voter");
        }
        return logs.replication().replicas(topic, partition).stream()
                .filter(node -> !move.adding().contains(node))
                .toList();
    }
}
