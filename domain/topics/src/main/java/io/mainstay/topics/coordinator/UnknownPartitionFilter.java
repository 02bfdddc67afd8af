package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetDeleteResponse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Removes nonexistent partitions from offset commits, because Kafka's coordinator would store
/// them. Sets the ids of the remaining topics, so that an offset never applies to a later topic of
/// the same name.
final class UnknownPartitionFilter {

    private static final short UNKNOWN = Errors.UNKNOWN_TOPIC_OR_PARTITION.code();

    private UnknownPartitionFilter() {}

    /// Modifies the request, and returns the error response for the removed partitions.
    static OffsetCommitResponseData remove(OffsetCommitRequestData request, TopicsView topics) {
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        List<OffsetCommitRequestTopic> remaining = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            TopicView view = topics.topic(topic.name());
            var known = new OffsetCommitRequestTopic().setName(topic.name());
            var unknown = new OffsetCommitResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                if (view != null && view.hasPartition(index)) {
                    known.setTopicId(TopicImage.idOf(view)).partitions().add(partition);
                } else {
                    unknown.partitions()
                            .add(
                                    new OffsetCommitResponsePartition()
                                            .setPartitionIndex(index)
                                            .setErrorCode(UNKNOWN));
                }
            }
            addUnlessEmpty(remaining, known, known.partitions());
            addUnlessEmpty(response.topics(), unknown, unknown.partitions());
        }
        request.setTopics(remaining);
        return response;
    }

    /// Filters a transactional offset commit in the same way.
    static TxnOffsetCommitResponseData remove(
            TxnOffsetCommitRequestData request, TopicsView topics) {
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        List<TxnOffsetCommitRequestTopic> remaining = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            TopicView view = topics.topic(topic.name());
            var known = new TxnOffsetCommitRequestTopic().setName(topic.name());
            var unknown = new TxnOffsetCommitResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                if (view != null && view.hasPartition(index)) {
                    known.setTopicId(TopicImage.idOf(view)).partitions().add(partition);
                } else {
                    unknown.partitions()
                            .add(
                                    new TxnOffsetCommitResponsePartition()
                                            .setPartitionIndex(index)
                                            .setErrorCode(UNKNOWN));
                }
            }
            addUnlessEmpty(remaining, known, known.partitions());
            addUnlessEmpty(response.topics(), unknown, unknown.partitions());
        }
        request.setTopics(remaining);
        return response;
    }

    /// Filters an offset deletion in the same way. Merge the coordinator's response into the
    /// returned builder.
    static OffsetDeleteResponse.Builder remove(OffsetDeleteRequestData request, TopicsView topics) {
        OffsetDeleteResponse.Builder response = new OffsetDeleteResponse.Builder();
        for (var topic : List.copyOf(request.topics())) {
            TopicView view = topics.topic(topic.name());
            for (var partition : List.copyOf(topic.partitions())) {
                int index = partition.partitionIndex();
                if (view == null || !view.hasPartition(index)) {
                    topic.partitions().remove(partition);
                    response.addPartition(topic.name(), index, Errors.UNKNOWN_TOPIC_OR_PARTITION);
                }
            }
            if (topic.partitions().isEmpty()) {
                request.topics().remove(topic);
            }
        }
        return response;
    }

    private static <T> void addUnlessEmpty(List<T> topics, T topic, List<?> partitions) {
        if (!partitions.isEmpty()) {
            topics.add(topic);
        }
    }

    static OffsetCommitResponseData merge(
            OffsetCommitResponseData unknown, OffsetCommitResponseData known) {
        merge(
                unknown.topics(),
                known.topics(),
                OffsetCommitResponseTopic::name,
                OffsetCommitResponseTopic::partitions);
        return unknown;
    }

    static TxnOffsetCommitResponseData merge(
            TxnOffsetCommitResponseData unknown, TxnOffsetCommitResponseData known) {
        merge(
                unknown.topics(),
                known.topics(),
                TxnOffsetCommitResponseTopic::name,
                TxnOffsetCommitResponseTopic::partitions);
        return unknown;
    }

    private static <T, P> void merge(
            List<T> into, List<T> more, Function<T, String> name, Function<T, List<P>> partitions) {
        Map<String, T> byName = new HashMap<>();
        into.forEach(topic -> byName.put(name.apply(topic), topic));
        for (T topic : more) {
            T present = byName.get(name.apply(topic));
            if (present == null) {
                into.add(topic);
            } else {
                partitions.apply(present).addAll(partitions.apply(topic));
            }
        }
    }
}
