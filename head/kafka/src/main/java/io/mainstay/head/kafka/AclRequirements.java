package io.mainstay.head.kafka;

import io.mainstay.common.QualifiedName;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Lists the ACL operations that a request needs on topics, groups and transactional ids, following
/// Kafka's authorization documentation.
final class AclRequirements {

    /// @param operation an operation code from [KafkaAcl]
    record Requirement(byte operation, byte resource, String name) {}

    private final TopicsView topics;
    private final List<Requirement> requirements = new ArrayList<>();

    private AclRequirements(TopicsView topics) {
        this.topics = topics;
    }

    /// @return `null` for an unknown request type, which the caller should deny
    static @Nullable List<Requirement> of(ApiMessage request, TopicsView topics) {
        AclRequirements all = new AclRequirements(topics);
        return all.addFor(request) ? all.requirements : null;
    }

    /// @return whether the request type is known
    private boolean addFor(ApiMessage request) {
        return addForTopics(request)
                || addForConfigs(request)
                || addForGroups(request)
                || addForTransactions(request)
                || addForShareGroups(request);
    }

    /// Returns the error for a request that names a group or transactional id that is
    /// [reserved][QualifiedName#isReserved], or `null`. Such a topic name is simply invalid.
    static @Nullable ApiException findReservedName(ApiMessage request) {
        AclRequirements all = new AclRequirements(TopicsView.NONE);
        if (request instanceof ProduceRequestData produce) {
            all.requireTransactionalId(KafkaAcl.WRITE, produce.transactionalId());
        } else if (!(request instanceof FindCoordinatorRequestData)) {
            // Clients report the error of the next request better than that of FindCoordinator.
            all.addFor(request);
        }
        for (Requirement named : all.requirements) {
            if (named.resource != KafkaAcl.TOPIC && QualifiedName.isReserved(named.name)) {
                return (named.resource == KafkaAcl.GROUP
                                ? Errors.INVALID_GROUP_ID
                                : Errors.INVALID_REQUEST)
                        .exception("Group ids and transactional ids must not start with U+0001");
            }
        }
        return null;
    }

    /// Returns the name of a topic given by name or id, or `null` if the id is unknown.
    static @Nullable String topicName(TopicsView topics, @Nullable String name, Uuid id) {
        if (name != null && !name.isEmpty()) {
            return name;
        }
        TopicView topic =
                topics.topic(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
        return topic == null ? null : topic.name();
    }

    private void requireTopic(byte operation, @Nullable String name) {
        require(operation, KafkaAcl.TOPIC, name);
    }

    private void requireGroup(byte operation, @Nullable String name) {
        require(operation, KafkaAcl.GROUP, name);
    }

    private void requireTransactionalId(byte operation, @Nullable String name) {
        require(operation, KafkaAcl.TRANSACTIONAL_ID, name);
    }

    private void require(byte operation, byte resource, @Nullable String name) {
        if (name != null) {
            requirements.add(new Requirement(operation, resource, name));
        }
    }

    private boolean addForTopics(ApiMessage request) {
        switch (request) {
            case ListOffsetsRequestData list ->
                    list.topics().forEach(each -> requireTopic(KafkaAcl.DESCRIBE, each.name()));
            case OffsetForLeaderEpochRequestData epochs ->
                    epochs.topics().forEach(each -> requireTopic(KafkaAcl.DESCRIBE, each.topic()));
            case DeleteRecordsRequestData delete ->
                    delete.topics().forEach(each -> requireTopic(KafkaAcl.DELETE, each.name()));
            case CreateTopicsRequestData create ->
                    create.topics().forEach(each -> requireTopic(KafkaAcl.CREATE, each.name()));
            case CreatePartitionsRequestData grow ->
                    grow.topics().forEach(each -> requireTopic(KafkaAcl.ALTER, each.name()));
            case DeleteTopicsRequestData delete -> {
                delete.topicNames().forEach(each -> requireTopic(KafkaAcl.DELETE, each));
                delete.topics()
                        .forEach(
                                each ->
                                        requireTopic(
                                                KafkaAcl.DELETE,
                                                topicName(topics, each.name(), each.topicId())));
            }
            case ElectLeadersRequestData elect -> {
                if (elect.topicPartitions() != null) {
                    elect.topicPartitions()
                            .forEach(each -> requireTopic(KafkaAcl.ALTER, each.topic()));
                }
            }
            case AlterPartitionReassignmentsRequestData move ->
                    move.topics().forEach(each -> requireTopic(KafkaAcl.ALTER, each.name()));
            // Unauthorized entries are removed from the response.
            case DescribeLogDirsRequestData _ -> {}
            case ListPartitionReassignmentsRequestData _ -> {}
            // Every client needs these to bootstrap.
            case ApiVersionsRequestData _ -> {}
            case DescribeClusterRequestData _ -> {}
            case DescribeQuorumRequestData _ -> {}
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean addForConfigs(ApiMessage request) {
        switch (request) {
            case DescribeConfigsRequestData describe ->
                    describe.resources()
                            .forEach(
                                    each ->
                                            requireConfigResource(
                                                    KafkaAcl.DESCRIBE_CONFIGS,
                                                    each.resourceType(),
                                                    each.resourceName()));
            case AlterConfigsRequestData alter ->
                    alter.resources()
                            .forEach(
                                    each -> {
                                        requireConfigResource(
                                                KafkaAcl.ALTER_CONFIGS,
                                                each.resourceType(),
                                                each.resourceName());
                                        each.configs()
                                                .forEach(
                                                        c ->
                                                                requireDeadLetterTopic(
                                                                        each.resourceType(),
                                                                        c.name(),
                                                                        c.value()));
                                    });
            case IncrementalAlterConfigsRequestData alter ->
                    alter.resources()
                            .forEach(
                                    each -> {
                                        requireConfigResource(
                                                KafkaAcl.ALTER_CONFIGS,
                                                each.resourceType(),
                                                each.resourceName());
                                        each.configs()
                                                .forEach(
                                                        c ->
                                                                requireDeadLetterTopic(
                                                                        each.resourceType(),
                                                                        c.name(),
                                                                        c.value()));
                                    });
            default -> {
                return false;
            }
        }
        return true;
    }

    private void requireConfigResource(byte operation, byte type, String name) {
        if (type == ConfigResource.Type.TOPIC.id()) {
            requireTopic(operation, name);
        } else if (GroupConfigs.isGroup(type)) {
            requireGroup(operation, name);
        }
    }

    /// The node creates a group's dead letter topic and writes to it on behalf of the user who
    /// names it.
    private void requireDeadLetterTopic(byte type, String key, @Nullable String value) {
        if (GroupConfigs.isGroup(type)
                && key.equals(GroupSetting.DEAD_LETTER_TOPIC.key())
                && value != null
                && !value.isBlank()) {
            String name = value.strip();
            requireTopic(KafkaAcl.WRITE, name);
            if (topics.topic(name) == null) {
                requireTopic(KafkaAcl.CREATE, name);
            }
        }
    }

    private boolean addForGroups(ApiMessage request) {
        switch (request) {
            case JoinGroupRequestData join -> requireGroup(KafkaAcl.READ, join.groupId());
            case SyncGroupRequestData sync -> requireGroup(KafkaAcl.READ, sync.groupId());
            case HeartbeatRequestData heartbeat -> requireGroup(KafkaAcl.READ, heartbeat.groupId());
            case LeaveGroupRequestData leave -> requireGroup(KafkaAcl.READ, leave.groupId());
            case ConsumerGroupHeartbeatRequestData heartbeat -> {
                requireGroup(KafkaAcl.READ, heartbeat.groupId());
                if (heartbeat.subscribedTopicNames() != null) {
                    heartbeat
                            .subscribedTopicNames()
                            .forEach(each -> requireTopic(KafkaAcl.DESCRIBE, each));
                }
            }
            case OffsetCommitRequestData commit -> {
                requireGroup(KafkaAcl.READ, commit.groupId());
                commit.topics()
                        .forEach(
                                each ->
                                        requireTopic(
                                                KafkaAcl.READ,
                                                topicName(topics, each.name(), each.topicId())));
            }
            case OffsetFetchRequestData fetch -> {
                if (fetch.groups().isEmpty()) {
                    requireGroup(KafkaAcl.DESCRIBE, fetch.groupId());
                }
                fetch.groups().forEach(each -> requireGroup(KafkaAcl.DESCRIBE, each.groupId()));
            }
            case OffsetDeleteRequestData delete -> {
                requireGroup(KafkaAcl.DELETE, delete.groupId());
                delete.topics().forEach(each -> requireTopic(KafkaAcl.READ, each.name()));
            }
            case DescribeGroupsRequestData describe ->
                    describe.groups().forEach(each -> requireGroup(KafkaAcl.DESCRIBE, each));
            case ConsumerGroupDescribeRequestData describe ->
                    describe.groupIds().forEach(each -> requireGroup(KafkaAcl.DESCRIBE, each));
            case DeleteGroupsRequestData delete ->
                    delete.groupsNames().forEach(each -> requireGroup(KafkaAcl.DELETE, each));
            // Unauthorized entries are removed from the response.
            case ListGroupsRequestData _ -> {}
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean addForShareGroups(ApiMessage request) {
        switch (request) {
            case ShareGroupHeartbeatRequestData heartbeat -> {
                requireGroup(KafkaAcl.READ, heartbeat.groupId());
                if (heartbeat.subscribedTopicNames() != null) {
                    heartbeat
                            .subscribedTopicNames()
                            .forEach(each -> requireTopic(KafkaAcl.DESCRIBE, each));
                }
            }
            case ShareFetchRequestData fetch -> {
                requireGroup(KafkaAcl.READ, fetch.groupId());
                fetch.topics()
                        .forEach(
                                each ->
                                        requireTopic(
                                                KafkaAcl.READ,
                                                topicName(topics, null, each.topicId())));
            }
            case ShareAcknowledgeRequestData acknowledge -> {
                requireGroup(KafkaAcl.READ, acknowledge.groupId());
                acknowledge
                        .topics()
                        .forEach(
                                each ->
                                        requireTopic(
                                                KafkaAcl.READ,
                                                topicName(topics, null, each.topicId())));
            }
            case ShareGroupDescribeRequestData describe ->
                    describe.groupIds().forEach(each -> requireGroup(KafkaAcl.DESCRIBE, each));
            case DescribeShareGroupOffsetsRequestData describe ->
                    describe.groups()
                            .forEach(each -> requireGroup(KafkaAcl.DESCRIBE, each.groupId()));
            case AlterShareGroupOffsetsRequestData alter -> {
                requireGroup(KafkaAcl.READ, alter.groupId());
                alter.topics().forEach(each -> requireTopic(KafkaAcl.READ, each.topicName()));
            }
            case DeleteShareGroupOffsetsRequestData delete -> {
                requireGroup(KafkaAcl.DELETE, delete.groupId());
                delete.topics().forEach(each -> requireTopic(KafkaAcl.READ, each.topicName()));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean addForTransactions(ApiMessage request) {
        switch (request) {
            case FindCoordinatorRequestData find -> {
                byte type =
                        find.keyType() == CoordinatorType.TRANSACTION.id()
                                ? KafkaAcl.TRANSACTIONAL_ID
                                : KafkaAcl.GROUP;
                if (find.coordinatorKeys().isEmpty()) {
                    require(KafkaAcl.DESCRIBE, type, find.key());
                }
                find.coordinatorKeys().forEach(each -> require(KafkaAcl.DESCRIBE, type, each));
            }
            case InitProducerIdRequestData begin ->
                    requireTransactionalId(KafkaAcl.WRITE, begin.transactionalId());
            case AddPartitionsToTxnRequestData add -> {
                requireTransactionalId(KafkaAcl.WRITE, add.v3AndBelowTransactionalId());
                add.v3AndBelowTopics().forEach(each -> requireTopic(KafkaAcl.WRITE, each.name()));
            }
            case AddOffsetsToTxnRequestData add -> {
                requireTransactionalId(KafkaAcl.WRITE, add.transactionalId());
                requireGroup(KafkaAcl.READ, add.groupId());
            }
            case TxnOffsetCommitRequestData commit -> {
                requireTransactionalId(KafkaAcl.WRITE, commit.transactionalId());
                requireGroup(KafkaAcl.READ, commit.groupId());
                commit.topics().forEach(each -> requireTopic(KafkaAcl.READ, each.name()));
            }
            case EndTxnRequestData end ->
                    requireTransactionalId(KafkaAcl.WRITE, end.transactionalId());
            case DescribeTransactionsRequestData describe ->
                    describe.transactionalIds()
                            .forEach(each -> requireTransactionalId(KafkaAcl.DESCRIBE, each));
            case DescribeProducersRequestData describe ->
                    describe.topics().forEach(each -> requireTopic(KafkaAcl.READ, each.name()));
            case WriteTxnMarkersRequestData end ->
                    end.markers()
                            .forEach(
                                    marker ->
                                            marker.topics()
                                                    .forEach(
                                                            each ->
                                                                    requireTopic(
                                                                            KafkaAcl.ALTER,
                                                                            each.name())));
            case ListTransactionsRequestData _ -> {}
            default -> {
                return false;
            }
        }
        return true;
    }
}
