package io.mainstay.head.kafka;

import io.mainstay.log.api.PartitionOffsets;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.TopicView;
import io.mainstay.platform.Disk;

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

/// Where partitions lie and who leads them, as Kafka's tools ask for it. The cluster decides both by itself, so what they want changed is refused with a sentence.
record PlaceCalls(TopicStore logs, Disk disk) {

    private static final long UNKNOWN = -1;

    void directories(Call call) {
        DescribeLogDirsRequestData asked = call.data(DescribeLogDirsRequestData.class);
        DescribeLogDirsResult only = new DescribeLogDirsResult().setLogDir(disk.describe(""));
        try {
            only.setTotalBytes(disk.totalBytes()).setUsableBytes(disk.usableBytes());
        } catch (IOException e) {
            only.setTotalBytes(UNKNOWN).setUsableBytes(UNKNOWN);
        }
        for (TopicView topic : logs.topics().all()) {
            DescribableLogDirTopic wanted =
                    asked.topics() == null ? null : asked.topics().find(topic.name());
            if (asked.topics() != null && wanted == null) {
                continue;
            }
            DescribeLogDirsTopic its = new DescribeLogDirsTopic().setName(topic.name());
            for (int i = 0; i < topic.partitions(); i++) {
                PartitionOffsets here = logs.localOffsets(topic, i);
                if (here != null && (wanted == null || wanted.partitions().contains(i))) {
                    its.partitions()
                            .add(
                                    new DescribeLogDirsPartition()
                                            .setPartitionIndex(i)
                                            .setPartitionSize(here.bytes()));
                }
            }
            if (!its.partitions().isEmpty()) {
                only.topics().add(its);
            }
        }
        call.answer(new DescribeLogDirsResponseData().setResults(List.of(only)));
    }

    void elect(Call call) {
        ElectLeadersRequestData asked = call.data(ElectLeadersRequestData.class);
        if (asked.electionType() != ElectionType.PREFERRED.value
                && asked.electionType() != ElectionType.UNCLEAN.value) {
            throw new InvalidRequestException("Unknown election type " + asked.electionType());
        }
        ElectLeadersResponseData answer = new ElectLeadersResponseData();
        if (asked.topicPartitions() != null) {
            for (TopicPartitions topic : asked.topicPartitions()) {
                ReplicaElectionResult its = new ReplicaElectionResult().setTopic(topic.topic());
                answer.replicaElectionResults().add(its);
                TopicView known = logs.topics().topic(topic.topic());
                topic.partitions()
                        .forEach(partition -> its.partitionResult().add(elected(known, partition)));
            }
        }
        call.answer(answer);
    }

    private PartitionResult elected(@Nullable TopicView topic, int partition) {
        PartitionResult result = new PartitionResult().setPartitionId(partition);
        if (topic == null || !topic.hasPartition(partition)) {
            return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("there is no such partition");
        }
        return logs.leadership(topic, partition) == null
                ? result.setErrorCode(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE.code())
                        .setErrorMessage(
                                "nobody leads it: its copies elect a leader by themselves when a majority of their nodes is there")
                : result.setErrorCode(Errors.ELECTION_NOT_NEEDED.code())
                        .setErrorMessage(
                                "it has a leader; 'mainstay cluster rebalance' moves some");
    }

    /// Copies of topics move with those of all queues, and not partition by partition.
    void moving(Call call) {
        call.answer(new ListPartitionReassignmentsResponseData());
    }

    void move(Call call) {
        AlterPartitionReassignmentsResponseData answer =
                new AlterPartitionReassignmentsResponseData();
        for (ReassignableTopic topic :
                call.data(AlterPartitionReassignmentsRequestData.class).topics()) {
            ReassignableTopicResponse its = new ReassignableTopicResponse().setName(topic.name());
            answer.responses().add(its);
            TopicView known = logs.topics().topic(topic.name());
            topic.partitions().forEach(partition -> its.partitions().add(moved(known, partition)));
        }
        call.answer(answer);
    }

    private ReassignablePartitionResponse moved(
            @Nullable TopicView topic, ReassignablePartition wanted) {
        ReassignablePartitionResponse result =
                new ReassignablePartitionResponse().setPartitionIndex(wanted.partitionIndex());
        if (topic == null || !topic.hasPartition(wanted.partitionIndex())) {
            return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("there is no such partition");
        }
        if (wanted.replicas() == null) {
            return result.setErrorCode(Errors.NO_REASSIGNMENT_IN_PROGRESS.code())
                    .setErrorMessage("no partition is being moved");
        }
        TopicStore.Leadership now = logs.leadership(topic, wanted.partitionIndex());
        List<Integer> copies = now == null ? List.of(logs.nodeId()) : now.replicas();
        return copies.size() == wanted.replicas().size()
                        && new HashSet<>(copies).equals(new HashSet<>(wanted.replicas()))
                ? result
                : result.setErrorCode(Errors.INVALID_REPLICA_ASSIGNMENT.code())
                        .setErrorMessage(
                                "copies of all topics lie on the nodes %s; 'mainstay cluster replace' gives those of one node to another"
                                        .formatted(new TreeSet<>(copies)));
    }
}
