package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// A commit of another protocol's consumers in a group that has Kafka members. Kafka's coordinator
/// rejects it as a whole, although the members own only the offsets of the topics that they consume.
record NonMemberCommit(OffsetCommitRequestData request, TopicsView topics, long nowMs) {

    /// Returns the records for the topics that no member consumes. Event thread.
    CoordinatorResult<Errors, CoordinatorRecord> applyTo(GroupCoordinatorShard shard) {
        List<CoordinatorRecord> records = new ArrayList<>();
        Errors error = Errors.NONE;
        for (var topic : request.topics()) {
            if (isSubscribed(shard, topic.name())) {
                error = Errors.GROUP_SUBSCRIBED_TO_TOPIC;
            } else if (topics.topic(topic.name()) instanceof TopicView view) {
                for (var partition : topic.partitions()) {
                    records.add(
                            GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                                    request.groupId(),
                                    topic.name(),
                                    partition.partitionIndex(),
                                    OffsetAndMetadata.fromRequest(
                                            TopicImage.idOf(view),
                                            partition,
                                            nowMs,
                                            OptionalLong.empty())));
                }
            }
        }
        return new CoordinatorResult<>(records, error);
    }

    /// The shard shows the subscriptions of every kind of group only in its response to a deletion
    /// of offsets. The records of that deletion are discarded.
    private boolean isSubscribed(GroupCoordinatorShard shard, String topic) {
        OffsetDeleteRequestData deletion =
                new OffsetDeleteRequestData().setGroupId(request.groupId());
        deletion.topics()
                .add(
                        new OffsetDeleteRequestTopic()
                                .setName(topic)
                                .setPartitions(List.of(new OffsetDeleteRequestPartition())));
        try {
            return shard.deleteOffsets(
                                    LocalConsumerGroupAdmin.internalContext(ApiKeys.OFFSET_DELETE),
                                    deletion)
                            .response()
                            .topics()
                            .find(topic)
                            .partitions()
                            .find(0)
                            .errorCode()
                    != Errors.NONE.code();
        } catch (GroupNotEmptyException noConsumers) {
            // The members are of another kind, such as Connect's workers.
            return false;
        }
    }
}
