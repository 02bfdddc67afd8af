package io.mainstay.head.kafka;

import io.mainstay.log.api.KafkaAcl;
import io.mainstay.log.api.GroupSetting;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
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
import org.apache.kafka.common.message.FetchRequestData;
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
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// What a request asks of which topics, groups and producers' names, as Kafka's documentation of its ACLs has it.
final class AclNeeds {

    /// @param operation one of [Acl]
    record Need(byte operation, byte resource, String name) {}

    private final TopicsView topics;
    private final List<Need> needs = new ArrayList<>();

    private AclNeeds(TopicsView topics) {
        this.topics = topics;
    }

    /// @return `null` for a request that is not known here: then it is better not to let it pass
    static @Nullable List<Need> of(ApiMessage asked, TopicsView topics) {
        AclNeeds all = new AclNeeds(topics);
        boolean known =
                all.ofTopics(asked)
                        || all.ofSettings(asked)
                        || all.ofGroups(asked)
                        || all.ofProducers(asked)
                        || all.ofShares(asked);
        return known ? all.needs : null;
    }

    /// A topic's name, whichever way the request names it; `null`: there is none with that id.
    static @Nullable String name(TopicsView topics, @Nullable String name, Uuid id) {
        if (name != null && !name.isEmpty()) {
            return name;
        }
        TopicView topic =
                topics.topic(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
        return topic == null ? null : topic.name();
    }

    private void topic(byte operation, @Nullable String name) {
        need(operation, KafkaAcl.TOPIC, name);
    }

    private void group(byte operation, @Nullable String name) {
        need(operation, KafkaAcl.GROUP, name);
    }

    private void producer(byte operation, @Nullable String name) {
        need(operation, KafkaAcl.TRANSACTIONAL_ID, name);
    }

    private void need(byte operation, byte resource, @Nullable String name) {
        if (name != null) {
            needs.add(new Need(operation, resource, name));
        }
    }

    private boolean ofTopics(ApiMessage asked) {
        switch (asked) {
            case FetchRequestData fetch ->
                    fetch.topics()
                            .forEach(
                                    each ->
                                            topic(
                                                    KafkaAcl.READ,
                                                    name(topics, each.topic(), each.topicId())));
            case ListOffsetsRequestData list ->
                    list.topics().forEach(each -> topic(KafkaAcl.DESCRIBE, each.name()));
            case OffsetForLeaderEpochRequestData epochs ->
                    epochs.topics().forEach(each -> topic(KafkaAcl.DESCRIBE, each.topic()));
            case DeleteRecordsRequestData delete ->
                    delete.topics().forEach(each -> topic(KafkaAcl.DELETE, each.name()));
            case CreateTopicsRequestData create ->
                    create.topics().forEach(each -> topic(KafkaAcl.CREATE, each.name()));
            case CreatePartitionsRequestData grow ->
                    grow.topics().forEach(each -> topic(KafkaAcl.ALTER, each.name()));
            case DeleteTopicsRequestData delete -> {
                delete.topicNames().forEach(each -> topic(KafkaAcl.DELETE, each));
                delete.topics()
                        .forEach(
                                each ->
                                        topic(
                                                KafkaAcl.DELETE,
                                                name(topics, each.name(), each.topicId())));
            }
            case ElectLeadersRequestData elect -> {
                if (elect.topicPartitions() != null) {
                    elect.topicPartitions().forEach(each -> topic(KafkaAcl.ALTER, each.topic()));
                }
            }
            case AlterPartitionReassignmentsRequestData move ->
                    move.topics().forEach(each -> topic(KafkaAcl.ALTER, each.name()));
            // What may not be seen is left out of the answer.
            case DescribeLogDirsRequestData _ -> {}
            case ListPartitionReassignmentsRequestData _ -> {}
            // How clients begin.
            case ApiVersionsRequestData _ -> {}
            case DescribeClusterRequestData _ -> {}
            case DescribeQuorumRequestData _ -> {}
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean ofSettings(ApiMessage asked) {
        switch (asked) {
            case DescribeConfigsRequestData describe ->
                    describe.resources()
                            .forEach(
                                    each ->
                                            setting(
                                                    KafkaAcl.DESCRIBE_CONFIGS,
                                                    each.resourceType(),
                                                    each.resourceName()));
            case AlterConfigsRequestData alter ->
                    alter.resources()
                            .forEach(
                                    each -> {
                                        setting(
                                                KafkaAcl.ALTER_CONFIGS,
                                                each.resourceType(),
                                                each.resourceName());
                                        each.configs()
                                                .forEach(
                                                        c ->
                                                                deadLetters(
                                                                        each.resourceType(),
                                                                        c.name(),
                                                                        c.value()));
                                    });
            case IncrementalAlterConfigsRequestData alter ->
                    alter.resources()
                            .forEach(
                                    each -> {
                                        setting(
                                                KafkaAcl.ALTER_CONFIGS,
                                                each.resourceType(),
                                                each.resourceName());
                                        each.configs()
                                                .forEach(
                                                        c ->
                                                                deadLetters(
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

    private void setting(byte operation, byte type, String name) {
        if (type == ConfigResource.Type.TOPIC.id()) {
            topic(operation, name);
        } else if (GroupConfigs.isGroup(type)) {
            group(operation, name);
        }
    }

    /// The node creates a group's dead letter topic and writes to it on behalf of the user who names it.
    private void deadLetters(byte type, String key, @Nullable String value) {
        if (GroupConfigs.isGroup(type)
                && key.equals(GroupSetting.DEAD_LETTER_TOPIC.key())
                && value != null
                && !value.isBlank()) {
            String name = value.strip();
            topic(KafkaAcl.WRITE, name);
            if (topics.topic(name) == null) {
                topic(KafkaAcl.CREATE, name);
            }
        }
    }

    private boolean ofGroups(ApiMessage asked) {
        switch (asked) {
            case JoinGroupRequestData join -> group(KafkaAcl.READ, join.groupId());
            case SyncGroupRequestData sync -> group(KafkaAcl.READ, sync.groupId());
            case HeartbeatRequestData beat -> group(KafkaAcl.READ, beat.groupId());
            case LeaveGroupRequestData leave -> group(KafkaAcl.READ, leave.groupId());
            case ConsumerGroupHeartbeatRequestData beat -> {
                group(KafkaAcl.READ, beat.groupId());
                if (beat.subscribedTopicNames() != null) {
                    beat.subscribedTopicNames().forEach(each -> topic(KafkaAcl.DESCRIBE, each));
                }
            }
            case OffsetCommitRequestData commit -> {
                group(KafkaAcl.READ, commit.groupId());
                commit.topics()
                        .forEach(
                                each -> topic(KafkaAcl.READ, name(topics, each.name(), each.topicId())));
            }
            case OffsetFetchRequestData fetch -> {
                if (fetch.groups().isEmpty()) {
                    group(KafkaAcl.DESCRIBE, fetch.groupId());
                }
                fetch.groups().forEach(each -> group(KafkaAcl.DESCRIBE, each.groupId()));
            }
            case OffsetDeleteRequestData delete -> {
                group(KafkaAcl.DELETE, delete.groupId());
                delete.topics().forEach(each -> topic(KafkaAcl.READ, each.name()));
            }
            case DescribeGroupsRequestData describe ->
                    describe.groups().forEach(each -> group(KafkaAcl.DESCRIBE, each));
            case ConsumerGroupDescribeRequestData describe ->
                    describe.groupIds().forEach(each -> group(KafkaAcl.DESCRIBE, each));
            case DeleteGroupsRequestData delete ->
                    delete.groupsNames().forEach(each -> group(KafkaAcl.DELETE, each));
            // What may not be seen is left out of the answer.
            case ListGroupsRequestData _ -> {}
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean ofShares(ApiMessage asked) {
        switch (asked) {
            case ShareGroupHeartbeatRequestData beat -> {
                group(KafkaAcl.READ, beat.groupId());
                if (beat.subscribedTopicNames() != null) {
                    beat.subscribedTopicNames().forEach(each -> topic(KafkaAcl.DESCRIBE, each));
                }
            }
            case ShareFetchRequestData fetch -> {
                group(KafkaAcl.READ, fetch.groupId());
                fetch.topics().forEach(each -> topic(KafkaAcl.READ, name(topics, null, each.topicId())));
            }
            case ShareAcknowledgeRequestData settle -> {
                group(KafkaAcl.READ, settle.groupId());
                settle.topics()
                        .forEach(each -> topic(KafkaAcl.READ, name(topics, null, each.topicId())));
            }
            case ShareGroupDescribeRequestData describe ->
                    describe.groupIds().forEach(each -> group(KafkaAcl.DESCRIBE, each));
            case DescribeShareGroupOffsetsRequestData describe ->
                    describe.groups().forEach(each -> group(KafkaAcl.DESCRIBE, each.groupId()));
            case AlterShareGroupOffsetsRequestData alter -> {
                group(KafkaAcl.READ, alter.groupId());
                alter.topics().forEach(each -> topic(KafkaAcl.READ, each.topicName()));
            }
            case DeleteShareGroupOffsetsRequestData delete -> {
                group(KafkaAcl.DELETE, delete.groupId());
                delete.topics().forEach(each -> topic(KafkaAcl.READ, each.topicName()));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean ofProducers(ApiMessage asked) {
        switch (asked) {
            case FindCoordinatorRequestData find -> {
                byte type =
                        find.keyType() == CoordinatorType.TRANSACTION.id()
                                ? KafkaAcl.TRANSACTIONAL_ID
                                : KafkaAcl.GROUP;
                if (find.coordinatorKeys().isEmpty()) {
                    need(KafkaAcl.DESCRIBE, type, find.key());
                }
                find.coordinatorKeys().forEach(each -> need(KafkaAcl.DESCRIBE, type, each));
            }
            case InitProducerIdRequestData begin -> producer(KafkaAcl.WRITE, begin.transactionalId());
            case AddPartitionsToTxnRequestData add -> {
                producer(KafkaAcl.WRITE, add.v3AndBelowTransactionalId());
                add.v3AndBelowTopics().forEach(each -> topic(KafkaAcl.WRITE, each.name()));
            }
            case AddOffsetsToTxnRequestData add -> {
                producer(KafkaAcl.WRITE, add.transactionalId());
                group(KafkaAcl.READ, add.groupId());
            }
            case TxnOffsetCommitRequestData commit -> {
                producer(KafkaAcl.WRITE, commit.transactionalId());
                group(KafkaAcl.READ, commit.groupId());
                commit.topics().forEach(each -> topic(KafkaAcl.READ, each.name()));
            }
            case EndTxnRequestData end -> producer(KafkaAcl.WRITE, end.transactionalId());
            case DescribeTransactionsRequestData describe ->
                    describe.transactionalIds().forEach(each -> producer(KafkaAcl.DESCRIBE, each));
            case DescribeProducersRequestData describe ->
                    describe.topics().forEach(each -> topic(KafkaAcl.READ, each.name()));
            case WriteTxnMarkersRequestData end ->
                    end.markers()
                            .forEach(
                                    marker ->
                                            marker.topics()
                                                    .forEach(
                                                            each -> topic(KafkaAcl.ALTER, each.name())));
            case ListTransactionsRequestData _ -> {}
            default -> {
                return false;
            }
        }
        return true;
    }
}
