package io.mainstay.head.kafka;

import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.ShareGroupDelivery.AckBatch;
import io.mainstay.topics.api.ShareGroupDelivery.AckResult;
import io.mainstay.topics.api.ShareGroupDelivery.AckType;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Handles ShareFetch and ShareAcknowledge, with which share group members acquire and acknowledge
/// records.
record ShareCalls(
        TopicStore logs,
        TopicResolver topics,
        ShareGroupDelivery shares,
        ResponseMemory responseMemory) {

    /// Topics have ids in all versions.
    private static final int FIRST_VERSION_WITH_IDS = 0;

    private static final int MAX_MEMBER_ID_LENGTH = 36;

    void fetch(KafkaCall call, KafkaPermissions permissions) {
        ShareFetchRequestData request = call.data(ShareFetchRequestData.class);
        ShareSession.Key key = key(request.groupId(), request.memberId());
        int epoch = request.shareSessionEpoch();
        ShareSession session;
        if (epoch == ShareSession.INITIAL_EPOCH) {
            if (request.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> !partition.acknowledgementBatches().isEmpty())) {
                throw new InvalidRequestException(
                        "The first request of a share session cannot acknowledge records");
            }
            session = new ShareSession();
            if (call.caller().shareSessions().put(key, session) == null) {
                call.caller().addCloseListener(() -> shares.release(key.group(), key.member()));
            }
        } else {
            ShareSession existing = continueSession(call, key, epoch);
            if (existing == null) {
                return;
            }
            session = existing;
        }
        session.update(request);
        new ShareFetchOperation(this, call, permissions, request, key, session)
                .start(epoch == ShareSession.FINAL_EPOCH);
    }

    private static ShareSession.Key key(@Nullable String group, @Nullable String member) {
        if (group == null) {
            throw new InvalidRequestException("The request has no group id");
        }
        if (member == null || member.isEmpty() || member.length() > MAX_MEMBER_ID_LENGTH) {
            throw new InvalidRequestException(
                    "Member id must have 1 to %d characters".formatted(MAX_MEMBER_ID_LENGTH));
        }
        return new ShareSession.Key(group, member);
    }

    /// Returns the session, or `null` after rejecting the request because the session or epoch is
    /// invalid.
    private @Nullable ShareSession continueSession(
            KafkaCall call, ShareSession.Key key, int epoch) {
        ShareSession existing = call.caller().shareSessions().get(key);
        if (existing == null) {
            call.reject(Errors.SHARE_SESSION_NOT_FOUND.exception());
            return null;
        }
        if (epoch == ShareSession.FINAL_EPOCH) {
            call.caller().shareSessions().remove(key);
        } else if (!existing.acceptEpoch(epoch)) {
            call.reject(Errors.INVALID_SHARE_SESSION_EPOCH.exception());
            return null;
        }
        return existing;
    }

    void acknowledge(KafkaCall call) {
        ShareAcknowledgeRequestData request = call.data(ShareAcknowledgeRequestData.class);
        ShareSession.Key key = key(request.groupId(), request.memberId());
        if (request.shareSessionEpoch() == ShareSession.INITIAL_EPOCH) {
            throw new InvalidShareSessionEpochException("Only ShareFetch can open a share session");
        }
        if (continueSession(call, key, request.shareSessionEpoch()) == null) {
            return;
        }
        ShareAcknowledgeResponseData response =
                new ShareAcknowledgeResponseData()
                        .setAcquisitionLockTimeoutMs(shares.lockMs(key.group()));
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (AcknowledgeTopic topic : request.topics()) {
            ShareAcknowledgeTopicResponse topicResponse =
                    new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            response.responses().add(topicResponse);
            for (AcknowledgePartition partition : topic.partitions()) {
                ShareAcknowledgeResponseData.PartitionData data =
                        new ShareAcknowledgeResponseData.PartitionData()
                                .setPartitionIndex(partition.partitionIndex());
                data.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
                topicResponse.partitions().add(data);
                List<AckBatch> acknowledgements = new ArrayList<>();
                partition
                        .acknowledgementBatches()
                        .forEach(
                                each ->
                                        acknowledgements.add(
                                                toAcknowledgements(
                                                        each.firstOffset(),
                                                        each.lastOffset(),
                                                        each.acknowledgeTypes())));
                all.add(
                        acknowledgePartition(
                                        key,
                                        topic.topicId(),
                                        partition.partitionIndex(),
                                        acknowledgements)
                                .thenAccept(error -> data.setErrorCode(error.code())));
            }
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenRun(
                        () -> {
                            if (request.shareSessionEpoch() == ShareSession.FINAL_EPOCH) {
                                shares.release(key.group(), key.member());
                            }
                            call.respond(response);
                        });
    }

    /// Converts an acknowledgement batch. An unknown type gives an empty list, which
    /// [#isWellFormed] rejects later.
    static AckBatch toAcknowledgements(long first, long last, List<Byte> types) {
        List<AckType> each = new ArrayList<>();
        for (byte type : types) {
            AckType acknowledgement = AckType.of(type);
            if (acknowledgement != null) {
                each.add(acknowledgement);
            }
        }
        return new AckBatch(first, last, each.size() == types.size() ? each : List.of());
    }

    CompletableFuture<Errors> acknowledgePartition(
            ShareSession.Key key, Uuid topic, int partition, List<AckBatch> acknowledgements) {
        TopicView existing = topic(topic);
        if (existing == null) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_ID);
        }
        if (!isWellFormed(acknowledgements)) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        if (!existing.hasPartition(partition)) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return shares.acknowledge(key.group(), existing, partition, key.member(), acknowledgements)
                .thenApply(ShareCalls::error);
    }

    /// Whether the ranges ascend, and each has one acknowledgement type or one for each offset.
    private static boolean isWellFormed(List<AckBatch> acknowledgements) {
        long previous = -1;
        for (AckBatch range : acknowledgements) {
            int types = range.types().size();
            if (range.first() > range.last()
                    || range.first() < previous
                    || (types != 1 && types != range.last() - range.first() + 1)) {
                return false;
            }
            previous = range.last();
        }
        return true;
    }

    private static Errors error(AckResult outcome) {
        return switch (outcome) {
            case DONE -> Errors.NONE;
            case NOT_ACQUIRED -> Errors.INVALID_RECORD_STATE;
            case LEADER_CHANGED -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    @Nullable TopicView topic(Uuid id) {
        return topics.find((short) FIRST_VERSION_WITH_IDS, FIRST_VERSION_WITH_IDS, "", id);
    }
}
