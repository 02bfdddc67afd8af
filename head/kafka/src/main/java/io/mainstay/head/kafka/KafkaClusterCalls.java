package io.mainstay.head.kafka;

import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

import java.util.List;
import java.util.SortedMap;

/// Describes the cluster: its brokers, and the raft group `meta` as Kafka's metadata quorum.
record KafkaClusterCalls(
        KafkaConfig config, TopicStore logs, BrokerAddresses brokers, Clock clock) {

    private static final byte BROKER_ENDPOINTS = 1;
    private static final byte CONTROLLER_ENDPOINTS = 2;

    void describe(KafkaCall call, KafkaPermissions permissions) {
        DescribeClusterRequestData request = call.data(DescribeClusterRequestData.class);
        if (request.endpointType() != BROKER_ENDPOINTS) {
            Errors error =
                    request.endpointType() == CONTROLLER_ENDPOINTS
                            ? Errors.MISMATCHED_ENDPOINT_TYPE
                            : Errors.UNSUPPORTED_ENDPOINT_TYPE;
            throw error.exception("Nodes have broker endpoints only: use bootstrap.servers");
        }
        SortedMap<Integer, AdvertisedAddress> all = brokers.all(call);
        DescribeClusterResponseData response =
                new DescribeClusterResponseData()
                        .setClusterId(config.clusterId())
                        .setControllerId(all.firstKey());
        all.forEach(
                (node, address) ->
                        response.brokers()
                                .add(
                                        new DescribeClusterBroker()
                                                .setBrokerId(node)
                                                .setHost(address.host())
                                                .setPort(address.port())));
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(permissions.clusterOperations());
        }
        call.respond(response);
    }

    void describeQuorum(KafkaCall call) {
        DescribeQuorumRequestData request = call.data(DescribeQuorumRequestData.class);
        ReplicationStatus.Quorum quorum = logs.replication().metadataQuorum();
        boolean isMetadataPartition =
                request.topics().size() == 1
                        && request.topics()
                                .getFirst()
                                .topicName()
                                .equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        && request.topics().getFirst().partitions().size() == 1
                        && request.topics().getFirst().partitions().getFirst().partitionIndex()
                                == 0;
        if (!isMetadataPartition || quorum == null) {
            Errors error =
                    isMetadataPartition
                            ? Errors.NOT_LEADER_OR_FOLLOWER
                            : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            call.respond(DescribeQuorumRequest.getPartitionLevelErrorResponse(request, error));
            return;
        }
        DescribeQuorumResponseData.PartitionData partition =
                new DescribeQuorumResponseData.PartitionData()
                        .setLeaderId(quorum.leader())
                        .setLeaderEpoch(quorum.epoch())
                        .setHighWatermark(quorum.highWatermark());
        long nowMs = clock.wallMs();
        for (ReplicationStatus.Replica replica : quorum.replicas()) {
            boolean fetched = replica.sinceFetchMs() >= 0;
            (replica.voter() ? partition.currentVoters() : partition.observers())
                    .add(
                            new DescribeQuorumResponseData.ReplicaState()
                                    .setReplicaId(replica.node())
                                    .setLogEndOffset(replica.endOffset())
                                    .setLastFetchTimestamp(
                                            fetched ? nowMs - replica.sinceFetchMs() : -1)
                                    .setLastCaughtUpTimestamp(
                                            fetched ? nowMs - replica.lagMs() : -1));
        }
        DescribeQuorumResponseData response = new DescribeQuorumResponseData();
        response.topics()
                .add(
                        new DescribeQuorumResponseData.TopicData()
                                .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                                .setPartitions(List.of(partition)));
        call.respond(response);
    }
}
