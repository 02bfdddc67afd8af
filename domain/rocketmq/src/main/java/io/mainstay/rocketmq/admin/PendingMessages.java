package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.access.api.Action;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.RecordMapping;
import io.mainstay.topics.api.HeldRecord;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.TopicView;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Lists delayed and half messages, and decides on them in place of their producers.
public record PendingMessages(AdminSession admin) {

    private static final int SEARCH_PAGE_SIZE = 50;

    public record TopicCounts(TopicView topic, HeldRecords.Counts counts) {}

    /// Omits the retry and dead letter topics.
    public List<TopicCounts> counts() {
        Map<String, TopicView> topics = admin.topics();
        topics.keySet().removeIf(name -> RocketMqNames.groupOf(name) != null);
        Map<Integer, HeldRecords.Counts> byTopic = new HashMap<>();
        await(admin.held().counts(topics.values()))
                .forEach(
                        (id, counts) ->
                                byTopic.merge(
                                        TopicView.numberOf(id), counts, HeldRecords.Counts::plus));
        return topics.values().stream()
                .map(
                        topic ->
                                new TopicCounts(
                                        topic,
                                        byTopic.getOrDefault(
                                                topic.number(), HeldRecords.Counts.NONE)))
                .toList();
    }

    public MessagePage list(String name, boolean half, MessagePage.Cursor from, int limit) {
        TopicView topic = admin.topic(KafkaAcl.READ, name);
        List<MessagePreview> found = new ArrayList<>();
        int left = limit;
        for (int queue = from.queue(); queue < topic.partitions(); queue++) {
            for (HeldRecord held :
                    await(admin.held().list(topic, queue, half, from.startIn(queue), left + 1))) {
                if (left-- == 0) {
                    return new MessagePage(found, new MessagePage.Cursor(queue, held.number()));
                }
                MessageId id = new MessageId(topic, queue, true, held.number());
                await(admin.held().read(id))
                        .ifPresent(
                                content ->
                                        found.add(
                                                MessagePreview.ofHeld(
                                                        RecordMapping.decodeHeld(
                                                                id, content.batch()),
                                                        content.status())));
            }
        }
        return new MessagePage(found, null);
    }

    /// @param isComplete false if a limit stopped the search
    public record Matches(List<MessagePreview> messages, boolean isComplete) {}

    /// Finds the half and delayed messages with a key or a unique key. No index has them, so this reads each.
    public Matches find(String topic, String key, Duration timeout) {
        long deadlineNanos = admin.clock().nanoTime() + timeout.toNanos();
        List<MessagePreview> found = new ArrayList<>();
        for (boolean half : List.of(true, false)) {
            for (MessagePage.Cursor from = MessagePage.Cursor.parse(""); from != null; ) {
                if (found.size() >= MessageLookup.MAX_MESSAGES
                        || admin.clock().nanoTime() - deadlineNanos >= 0) {
                    return new Matches(found, false);
                }
                MessagePage page = list(topic, half, from, SEARCH_PAGE_SIZE);
                page.messages().stream()
                        .filter(each -> hasKey(each.stored().message(), key))
                        .forEach(found::add);
                from = page.next();
            }
        }
        return new Matches(found, true);
    }

    private static boolean hasKey(Message message, String key) {
        return key.equals(message.uniqueKey())
                || (" " + message.properties().getOrDefault(Message.KEYS, "") + " ")
                        .contains(" " + key + " ");
    }

    /// @param action `commit`, `rollback` or `check` for a half message; `deliver` or `cancel` for a delayed one
    public void resolve(String topic, long id, String action) {
        admin.user().permissions().checkRole(Action.OPERATE);
        MessageId place = await(admin.user().resolve(KafkaAcl.WRITE, id));
        if (!place.held() || !place.topic().name().equals(RocketMqNames.storedTopic(topic))) {
            throw notPending();
        }
        boolean isHalf =
                await(admin.held().read(place))
                        .orElseThrow(PendingMessages::notPending)
                        .status()
                        .state()
                        .isUndecided();
        List<String> allowed =
                isHalf ? List.of("commit", "rollback", "check") : List.of("deliver", "cancel");
        if (!allowed.contains(action)) {
            throw BrokerException.invalid(
                    "The action does not apply to this message (allowed: "
                            + String.join(", ", allowed)
                            + ")");
        }
        admin.audited(
                "%s of message %016X in topic %s".formatted(action, id, topic),
                () ->
                        switch (await(apply(place, action))) {
                            case DONE -> true;
                            case NOT_HELD -> throw notPending();
                            case UNAVAILABLE ->
                                    throw BrokerException.unavailable(
                                            "The message's queue has no reachable leader");
                            case UNKNOWN ->
                                    throw new BrokerException(
                                            BrokerException.Reason.UNKNOWN,
                                            "The request may or may not have taken effect");
                        });
    }

    private CompletableFuture<HeldRecords.Outcome> apply(MessageId place, String action) {
        return switch (action) {
            case "commit" -> admin.held().commit(place, Hold.ANY_TOKEN);
            case "rollback" -> admin.held().rollBack(place, Hold.ANY_TOKEN);
            case "cancel" -> admin.held().recall(place, Hold.ANY_TOKEN);
            default -> admin.held().reschedule(place, Hold.ANY_TOKEN, 0);
        };
    }

    private static BrokerException notPending() {
        return new BrokerException(
                BrokerException.Reason.NO_MESSAGE, "The topic has no pending message with this id");
    }
}
