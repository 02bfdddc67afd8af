package io.mainstay.head.kafka;

import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.ShareGroupDelivery;
import io.mainstay.log.api.ShareGroupDelivery.AckResult;
import io.mainstay.log.api.ShareGroupDelivery.AckType;
import io.mainstay.log.api.ShareGroupDelivery.AckBatch;
import io.mainstay.log.api.TopicView;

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

/// Members of share groups take records and settle them.
record ShareCalls(TopicStore logs, Topics topics, ShareGroupDelivery shares, AnswersUnderWay underWay) {

    /// Topics have ids in all versions.
    private static final int SINCE_IDS = 0;

    private static final int MAX_MEMBER_ID_LENGTH = 36;

    void fetch(Call call, Permissions permissions) {
        ShareFetchRequestData asked = call.data(ShareFetchRequestData.class);
        ShareSession.Key key = key(asked.groupId(), asked.memberId());
        int number = asked.shareSessionEpoch();
        ShareSession session;
        if (number == ShareSession.OPENS) {
            if (asked.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> !partition.acknowledgementBatches().isEmpty())) {
                throw new InvalidRequestException(
                        "The first request of a share session cannot acknowledge records");
            }
            session = new ShareSession();
            if (call.caller().shareSessions().put(key, session) == null) {
                call.caller().atEnd(() -> shares.release(key.group(), key.member()));
            }
        } else {
            ShareSession known = continued(call, key, number);
            if (known == null) {
                return;
            }
            session = known;
        }
        session.change(asked);
        new ShareFetch(this, call, permissions, asked, key, session)
                .begin(number == ShareSession.CLOSES);
    }

    private static ShareSession.Key key(@Nullable String group, @Nullable String member) {
        if (group == null) {
            throw new InvalidRequestException("The request has no group id");
        }
        if (member == null || member.isEmpty() || member.length() > MAX_MEMBER_ID_LENGTH) {
            throw new InvalidRequestException(
                    "A member id has 1 to %d characters".formatted(MAX_MEMBER_ID_LENGTH));
        }
        return new ShareSession.Key(group, member);
    }

    /// `null`: there is none with that number, and the client was told so.
    private @Nullable ShareSession continued(Call call, ShareSession.Key key, int number) {
        ShareSession known = call.caller().shareSessions().get(key);
        if (known == null) {
            call.refuse(Errors.SHARE_SESSION_NOT_FOUND.exception());
            return null;
        }
        if (number == ShareSession.CLOSES) {
            call.caller().shareSessions().remove(key);
        } else if (!known.takes(number)) {
            call.refuse(Errors.INVALID_SHARE_SESSION_EPOCH.exception());
            return null;
        }
        return known;
    }

    void acknowledge(Call call) {
        ShareAcknowledgeRequestData asked = call.data(ShareAcknowledgeRequestData.class);
        ShareSession.Key key = key(asked.groupId(), asked.memberId());
        if (asked.shareSessionEpoch() == ShareSession.OPENS) {
            throw new InvalidShareSessionEpochException("Only ShareFetch opens a share session");
        }
        if (continued(call, key, asked.shareSessionEpoch()) == null) {
            return;
        }
        ShareAcknowledgeResponseData answer =
                new ShareAcknowledgeResponseData()
                        .setAcquisitionLockTimeoutMs(shares.lockMs(key.group()));
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (AcknowledgeTopic topic : asked.topics()) {
            ShareAcknowledgeTopicResponse its =
                    new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            answer.responses().add(its);
            for (AcknowledgePartition partition : topic.partitions()) {
                ShareAcknowledgeResponseData.PartitionData data =
                        new ShareAcknowledgeResponseData.PartitionData()
                                .setPartitionIndex(partition.partitionIndex());
                data.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
                its.partitions().add(data);
                List<AckBatch> verdicts = new ArrayList<>();
                partition
                        .acknowledgementBatches()
                        .forEach(
                                each ->
                                        verdicts.add(
                                                verdicts(
                                                        each.firstOffset(),
                                                        each.lastOffset(),
                                                        each.acknowledgeTypes())));
                all.add(
                        settle(key, topic.topicId(), partition.partitionIndex(), verdicts)
                                .thenAccept(error -> data.setErrorCode(error.code())));
            }
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenRun(
                        () -> {
                            if (asked.shareSessionEpoch() == ShareSession.CLOSES) {
                                shares.release(key.group(), key.member());
                            }
                            call.answer(answer);
                        });
    }

    /// With no verdict for a type that does not exist, which is refused later as too few.
    static AckBatch verdicts(long first, long last, List<Byte> types) {
        List<AckType> each = new ArrayList<>();
        for (byte type : types) {
            AckType verdict = AckType.of(type);
            if (verdict != null) {
                each.add(verdict);
            }
        }
        return new AckBatch(first, last, each.size() == types.size() ? each : List.of());
    }

    CompletableFuture<Errors> settle(
            ShareSession.Key key, Uuid topic, int partition, List<AckBatch> verdicts) {
        TopicView known = topic(topic);
        if (known == null) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_ID);
        }
        if (!isWellFormed(verdicts)) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        if (!known.hasPartition(partition)) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return shares.acknowledge(key.group(), known, partition, key.member(), verdicts)
                .thenApply(ShareCalls::error);
    }

    /// Whether the ranges ascend, and each has one acknowledgement type or one for each offset.
    private static boolean isWellFormed(List<AckBatch> verdicts) {
        long previous = -1;
        for (AckBatch range : verdicts) {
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

    private static Errors error(AckResult settled) {
        return switch (settled) {
            case DONE -> Errors.NONE;
            case NOT_ACQUIRED -> Errors.INVALID_RECORD_STATE;
            case LEADER_CHANGED -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    @Nullable TopicView topic(Uuid id) {
        return topics.find((short) SINCE_IDS, SINCE_IDS, "", id);
    }
}
