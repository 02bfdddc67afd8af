package io.mainstay.head.kafka;

import io.mainstay.access.api.AuditLog;
import io.mainstay.common.Result;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Describes topics: their partitions, leaders and replicas.
///
/// @param internalTopics creates the topic of a coordinator, by the topic's name
record MetadataCalls(
        KafkaConfig config,
        TopicStore logs,
        BrokerAddresses brokers,
        Map<String, Supplier<CompletableFuture<Boolean>>> internalTopics) {

    private static final int FIRST_VERSION_WITH_IDS = 12;

    /// Kafka's default for `max.request.partition.size.limit`.
    private static final int MAX_PARTITIONS_PER_PAGE = 2_000;

    void metadata(KafkaCall call, KafkaPermissions permissions) {
        MetadataRequestData request = call.data(MetadataRequestData.class);
        if (((MetadataRequest) call.request()).isAllTopics()) {
            respond(
                    call,
                    permissions,
                    logs.topics().all().stream()
                            .filter(topic -> permissions.mayDescribeTopic(topic.name()))
                            .map(this::describe)
                            .toList());
            return;
        }
        Set<Uuid> ids = new LinkedHashSet<>();
        Set<String> names = new LinkedHashSet<>();
        for (MetadataRequestTopic topic : request.topics()) {
            // Along with an id, the Java consumer sends an empty name and other clients send none.
            boolean hasId = !topic.topicId().equals(Uuid.ZERO_UUID);
            if (hasId ? call.version() < FIRST_VERSION_WITH_IDS : topic.name() == null) {
                throw new InvalidRequestException(
                        "Each topic needs a name, or an id from Metadata version 12 on");
            }
            if (hasId) {
                ids.add(topic.topicId());
            } else {
                names.add(topic.name());
            }
        }
        if (!ids.isEmpty()) {
            // Kafka ignores the names in a request that has ids.
            respond(call, permissions, ids.stream().map(id -> byId(id, permissions)).toList());
            return;
        }
        boolean create =
                request.allowAutoTopicCreation()
                        && config.autoCreateTopics()
                        && permissions.allows(ApiKeys.CREATE_TOPICS);
        List<CompletableFuture<MetadataResponseTopic>> found =
                names.stream().map(name -> byName(name, create, permissions)).toList();
        CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
                .thenRun(
                        () ->
                                respond(
                                        call,
                                        permissions,
                                        found.stream().map(CompletableFuture::join).toList()));
    }

    private MetadataResponseTopic byId(Uuid id, KafkaPermissions permissions) {
        TopicView topic =
                logs.topics()
                        .topic(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
        if (topic != null && permissions.mayDescribeTopic(topic.name())) {
            return describe(topic);
        }
        Errors error = topic == null ? Errors.UNKNOWN_TOPIC_ID : Errors.TOPIC_AUTHORIZATION_FAILED;
        return new MetadataResponseTopic().setTopicId(id).setName(null).setErrorCode(error.code());
    }

    private CompletableFuture<MetadataResponseTopic> byName(
            String name, boolean create, KafkaPermissions permissions) {
        MetadataResponseTopic found = lookUp(name, permissions);
        if (!create || found.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
            return CompletableFuture.completedFuture(found);
        }
        if (!permissions.allows(KafkaAcl.CREATE, KafkaAcl.TOPIC, name)) {
            return CompletableFuture.completedFuture(
                    errorTopic(name, Errors.TOPIC_AUTHORIZATION_FAILED));
        }
        Supplier<CompletableFuture<Boolean>> internal = internalTopics.get(name);
        if (internal == null && TopicResolver.isInternal(name)) {
            // This namespace does not have that topic.
            return CompletableFuture.completedFuture(found);
        }
        CompletableFuture<?> created =
                internal == null
                        ? logs.change(
                                logs.defaults()
                                        .applyTo(
                                                new TopicChange.Create(
                                                        name,
                                                        config.defaultPartitions(),
                                                        Map.of())))
                        : internal.get();
        return created.thenApply(
                outcome -> {
                    if (outcome instanceof Result.Rejected(var reason, String message)
                            && reason == TopicError.QUOTA_EXCEEDED) {
                        // The response has no field for the message.
                        AuditLog.denied(
                                permissions.user().name(),
                                "creation of topic '%s'".formatted(name),
                                message);
                        return errorTopic(name, Errors.POLICY_VIOLATION);
                    }
                    TopicView topic = logs.topics().topic(name);
                    return topic == null
                            ? errorTopic(name, Errors.LEADER_NOT_AVAILABLE)
                            : describe(topic);
                });
    }

    private MetadataResponseTopic lookUp(String name, KafkaPermissions permissions) {
        if (!permissions.mayDescribeTopic(name)) {
            return errorTopic(name, Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        TopicView topic = logs.topics().topic(name);
        if (topic != null) {
            return describe(topic);
        }
        return errorTopic(
                name,
                Topic.isValid(name)
                        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                        : Errors.INVALID_TOPIC_EXCEPTION);
    }

    private static MetadataResponseTopic errorTopic(String name, Errors error) {
        return new MetadataResponseTopic()
                .setName(name)
                .setIsInternal(TopicResolver.isInternal(name))
                .setErrorCode(error.code());
    }

    private MetadataResponseTopic describe(TopicView topic) {
        List<MetadataResponsePartition> partitions = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            partitions.add(describe(topic, i));
        }
        return new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(TopicResolver.id(topic))
                .setIsInternal(TopicResolver.isInternal(topic.name()))
                .setPartitions(partitions);
    }

    private MetadataResponsePartition describe(TopicView topic, int index) {
        ReplicationStatus replication = logs.replication();
        List<Integer> replicas = replication.replicas(topic, index);
        MetadataResponsePartition partition =
                new MetadataResponsePartition()
                        .setPartitionIndex(index)
                        .setReplicaNodes(replicas)
                        .setIsrNodes(replication.inSyncReplicas(topic, index))
                        .setOfflineReplicas(
                                replicas.stream()
                                        .filter(n -> !replication.isReachable(n))
                                        .toList());
        TopicStore.Leadership leader = logs.leadership(topic, index);
        // A new partition may not be open on its leader yet.
        boolean available =
                leader != null
                        && (leader.node() == logs.nodeId()
                                ? logs.leaderOffsets(topic, index) != null
                                : replication.isReachable(leader.node()));
        return leader != null && available
                ? partition.setLeaderId(leader.node()).setLeaderEpoch(leader.epoch())
                : partition.setLeaderId(-1).setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
    }

    private void respond(
            KafkaCall call, KafkaPermissions permissions, List<MetadataResponseTopic> topics) {
        MetadataRequestData request = call.data(MetadataRequestData.class);
        SortedMap<Integer, AdvertisedAddress> all = brokers.all(call);
        MetadataResponseData response =
                new MetadataResponseData()
                        .setClusterId(config.clusterId())
                        .setControllerId(all.firstKey());
        all.forEach(
                (node, address) ->
                        response.brokers()
                                .add(
                                        new MetadataResponseBroker()
                                                .setNodeId(node)
                                                .setHost(address.host())
                                                .setPort(address.port())));
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(permissions.clusterOperations());
        }
        for (MetadataResponseTopic topic : topics) {
            String name = topic.name();
            if (request.includeTopicAuthorizedOperations()
                    && name != null
                    && permissions.mayDescribeTopic(name)) {
                topic.setTopicAuthorizedOperations(permissions.topicOperations(name));
            }
            hideLeadersWithoutAddress(topic, all.keySet(), call);
            response.topics().add(topic);
        }
        call.respond(response);
    }

    /// Kafka's `LISTENER_NOT_FOUND` is avoided, because the node may be about to open its listener,
    /// and not every client retries that error.
    private void hideLeadersWithoutAddress(
            MetadataResponseTopic topic, Set<Integer> listed, KafkaCall call) {
        for (MetadataResponsePartition partition : topic.partitions()) {
            if (partition.leaderId() >= 0 && !listed.contains(partition.leaderId())) {
                brokers.onLeaderWithoutAddress(partition.leaderId(), call);
                partition.setLeaderId(-1).setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
            }
        }
    }

    /// Describes topics in name order, one page at a time.
    void describeTopicPartitions(KafkaCall call, KafkaPermissions permissions) {
        DescribeTopicPartitionsRequestData request =
                call.data(DescribeTopicPartitionsRequestData.class);
        DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
        DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        int remaining = Math.clamp(request.responsePartitionLimit(), 1, MAX_PARTITIONS_PER_PAGE);
        for (String name : namesFromCursor(request, permissions)) {
            if (remaining == 0) {
                response.setNextCursor(cursorAt(name, 0));
                break;
            }
            MetadataResponseTopic topic = lookUp(name, permissions);
            int size = topic.partitions().size();
            int from =
                    cursor != null && name.equals(cursor.topicName())
                            ? Math.min(cursor.partitionIndex(), size)
                            : 0;
            int to = Math.min(size, from + remaining);
            remaining -= to - from;
            response.topics().add(page(topic, from, to, permissions));
            if (to < size) {
                response.setNextCursor(cursorAt(name, to));
                break;
            }
        }
        call.respond(response);
    }

    private SortedSet<String> namesFromCursor(
            DescribeTopicPartitionsRequestData request, KafkaPermissions permissions) {
        SortedSet<String> names = new TreeSet<>();
        request.topics().forEach(topic -> names.add(topic.name()));
        DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
        if (cursor != null
                && (cursor.partitionIndex() < 0
                        || (!names.isEmpty() && !names.contains(cursor.topicName())))) {
            throw new InvalidRequestException("The cursor must name a partition of a listed topic");
        }
        if (names.isEmpty()) {
            logs.topics().all().forEach(topic -> names.add(topic.name()));
            names.removeIf(name -> !permissions.mayDescribeTopic(name));
        }
        return cursor == null ? names : names.tailSet(cursor.topicName());
    }

    private static DescribeTopicPartitionsResponseData.Cursor cursorAt(String topic, int index) {
        return new DescribeTopicPartitionsResponseData.Cursor()
                .setTopicName(topic)
                .setPartitionIndex(index);
    }

    private static DescribeTopicPartitionsResponseTopic page(
            MetadataResponseTopic topic, int from, int to, KafkaPermissions permissions) {
        DescribeTopicPartitionsResponseTopic page =
                new DescribeTopicPartitionsResponseTopic()
                        .setName(topic.name())
                        .setErrorCode(topic.errorCode())
                        .setTopicId(topic.topicId())
                        .setIsInternal(topic.isInternal());
        if (permissions.mayDescribeTopic(topic.name())) {
            page.setTopicAuthorizedOperations(permissions.topicOperations(topic.name()));
        }
        for (MetadataResponsePartition partition : topic.partitions().subList(from, to)) {
            page.partitions()
                    .add(
                            new DescribeTopicPartitionsResponsePartition()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setLeaderId(partition.leaderId())
                                    .setLeaderEpoch(partition.leaderEpoch())
                                    .setReplicaNodes(partition.replicaNodes())
                                    .setIsrNodes(partition.isrNodes())
                                    .setOfflineReplicas(partition.offlineReplicas())
                                    .setEligibleLeaderReplicas(List.of())
                                    .setLastKnownElr(List.of()));
        }
        return page;
    }
}
