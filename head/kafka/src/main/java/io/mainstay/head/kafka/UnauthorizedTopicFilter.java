package io.mainstay.head.kafka;

import io.mainstay.topics.api.KafkaAcl;

import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Removes the topics that a user may not describe from responses about groups and transactions, as
/// Kafka does.
record UnauthorizedTopicFilter(KafkaCall call, KafkaPermissions permissions) {

    private static final short DENIED = Errors.TOPIC_AUTHORIZATION_FAILED.code();
    private static final String REASON =
            "The group is assigned topics that this user may not describe";

    /// Wraps the handler of a request whose response names topics.
    static BiConsumer<KafkaCall, KafkaPermissions> wrap(
            BiConsumer<KafkaCall, KafkaPermissions> handler) {
        return (call, permissions) ->
                handler.accept(
                        KafkaAclAuthorizer.withResponseFilter(
                                call, new UnauthorizedTopicFilter(call, permissions)::filter),
                        permissions);
    }

    private boolean isHidden(String topic) {
        return !permissions.allows(KafkaAcl.DESCRIBE, KafkaAcl.TOPIC, topic);
    }

    private @Nullable ApiMessage filter(@Nullable ApiMessage response) {
        if (response instanceof OffsetFetchResponseData offsets
                && call.request() instanceof OffsetFetchRequest request) {
            filter(request, offsets);
        } else if (response instanceof DescribeShareGroupOffsetsResponseData data) {
            data.groups()
                    .forEach(
                            group ->
                                    group.setTopics(
                                            group.topics().stream()
                                                    .filter(t -> !isHidden(t.topicName()))
                                                    .toList()));
        } else if (response instanceof DescribeTransactionsResponseData data) {
            data.transactionStates()
                    .forEach(state -> state.topics().removeIf(t -> isHidden(t.topic())));
        } else if (response instanceof ConsumerGroupDescribeResponseData data) {
            data.setGroups(data.groups().stream().map(this::filter).toList());
        } else if (response instanceof ShareGroupDescribeResponseData data) {
            data.setGroups(data.groups().stream().map(this::filter).toList());
        }
        return response;
    }

    /// A topic that the request names gets an error; any other is left out.
    private void filter(OffsetFetchRequest request, OffsetFetchResponseData response) {
        Set<String> named = new HashSet<>();
        request.groups().stream()
                .filter(group -> group.topics() != null)
                .forEach(group -> group.topics().forEach(topic -> named.add(topic.name())));
        response.setTopics(
                response.topics().stream()
                        .filter(t -> named.contains(t.name()) || !isHidden(t.name()))
                        .toList());
        response.topics().stream()
                .filter(topic -> isHidden(topic.name()))
                .flatMap(topic -> topic.partitions().stream())
                .forEach(
                        p ->
                                p.setErrorCode(DENIED)
                                        .setCommittedOffset(-1)
                                        .setCommittedLeaderEpoch(-1)
                                        .setMetadata(""));
        for (OffsetFetchResponseGroup group : response.groups()) {
            group.setTopics(
                    group.topics().stream()
                            .filter(t -> named.contains(t.name()) || !isHidden(t.name()))
                            .toList());
            group.topics().stream()
                    .filter(topic -> isHidden(topic.name()))
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(
                            p ->
                                    p.setErrorCode(DENIED)
                                            .setCommittedOffset(-1)
                                            .setCommittedLeaderEpoch(-1)
                                            .setMetadata(""));
        }
    }

    private ConsumerGroupDescribeResponseData.DescribedGroup filter(
            ConsumerGroupDescribeResponseData.DescribedGroup group) {
        boolean hidden =
                group.members().stream()
                        .flatMap(
                                member -> Stream.of(member.assignment(), member.targetAssignment()))
                        .flatMap(assignment -> assignment.topicPartitions().stream())
                        .anyMatch(topic -> isHidden(topic.topicName()));
        return hidden
                ? new ConsumerGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(DENIED)
                        .setErrorMessage(REASON)
                : group;
    }

    private ShareGroupDescribeResponseData.DescribedGroup filter(
            ShareGroupDescribeResponseData.DescribedGroup group) {
        boolean hidden =
                group.members().stream()
                        .flatMap(member -> member.assignment().topicPartitions().stream())
                        .anyMatch(topic -> isHidden(topic.topicName()));
        return hidden
                ? new ShareGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(DENIED)
                        .setErrorMessage(REASON)
                : group;
    }
}
