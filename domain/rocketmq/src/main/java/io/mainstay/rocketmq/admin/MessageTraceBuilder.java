package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.KafkaAcl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Builds one [MessageTrace] from the message, its copies in retry and dead letter topics, and the
/// records that clients write to the trace topic.
public final class MessageTraceBuilder {

    /// Allows for differences between the clocks of clients and nodes.
    private static final long CLOCK_SKEW_MS = 60_000;

    private final AdminSession admin;
    private final MessageLookup lookup;
    private final List<MessageTrace.Event> events = new ArrayList<>();
    private final Map<String, Boolean> passedByGroup = new TreeMap<>();
    private boolean isComplete = true;

    public MessageTraceBuilder(AdminSession admin, Duration timeout) {
        this.admin = admin;
        this.lookup = new MessageLookup(admin, timeout);
    }

    /// @param id a unique key or an offset message id
    public MessageTrace trace(String topic, String id) {
        MessageLookup.Result found = lookup.find(topic, id, 0, Long.MAX_VALUE, 1);
        // A message that is pending, rolled back or expired can still have other events.
        StoredMessage original = found.messages().isEmpty() ? null : found.messages().getFirst();
        String uniqueKey = original == null ? id : original.message().uniqueKey();
        long sinceMs =
                original == null
                        ? 0
                        : Math.min(original.storedMs(), original.message().bornMs())
                                - CLOCK_SKEW_MS;
        List<GroupLag> groups =
                new GroupInspector(admin).consumersOf(admin.topic(KafkaAcl.READ, topic));
        if (original == null) {
            isComplete = found.searchedToMs() == null;
        } else {
            addOriginal(original, groups);
        }
        search(RocketMqNames.TRACE_TOPIC, uniqueKey, sinceMs)
                .forEach(batch -> events.addAll(ClientTraceParser.parse(batch, uniqueKey)));
        // A group can have retries before its first commit, so the others are searched too.
        Set<String> names = new LinkedHashSet<>(groups.stream().map(GroupLag::name).toList());
        names.addAll(new GroupInspector(admin).names());
        for (String group : names) {
            if (lookup.isExpired()) {
                isComplete = false;
                break;
            }
            addCopies(group, uniqueKey, sinceMs);
        }
        if (events.isEmpty() && isComplete) {
            throw new BrokerException(
                    BrokerException.Reason.NO_MESSAGE, "The topic has no message with this id");
        }
        events.sort(Comparator.comparingLong(MessageTrace.Event::timeMs));
        return new MessageTrace(events, passedByGroup, isComplete);
    }

    private void addOriginal(StoredMessage stored, List<GroupLag> groups) {
        boolean isHeld = await(admin.user().resolve(KafkaAcl.READ, stored.id())).held();
        events.add(
                new MessageTrace.Event(
                        stored.storedMs(),
                        isHeld ? "pending" : "stored",
                        "",
                        stored.message().bornHost(),
                        "queue " + stored.queue() + (isHeld ? "" : ", offset " + stored.offset())));
        for (GroupLag group : groups) {
            passedByGroup.put(
                    group.name(),
                    !isHeld
                            && group.partitions().stream()
                                    .map(GroupLag.Partition::position)
                                    .anyMatch(
                                            at ->
                                                    at.partition() == stored.queue()
                                                            && at.offset() > stored.offset()));
        }
    }

    private void addCopies(String group, String uniqueKey, long sinceMs) {
        for (StoredMessage copy : search(RocketMqNames.RETRY_PREFIX + group, uniqueKey, sinceMs)) {
            addCopy(copy, copy.message().retries() == 0 ? "resent" : "retried", group);
        }
        for (StoredMessage copy :
                search(RocketMqNames.DEAD_LETTER_PREFIX + group, uniqueKey, sinceMs)) {
            addCopy(copy, "dead-lettered", group);
        }
    }

    private void addCopy(StoredMessage copy, String type, String group) {
        int failures = copy.message().retries();
        events.add(
                new MessageTrace.Event(
                        copy.storedMs(),
                        type,
                        group,
                        "",
                        failures == 0 ? "" : "after attempt " + failures));
    }

    private List<StoredMessage> search(String topic, String uniqueKey, long sinceMs) {
        if (!admin.user().permissions().allowsTopic(KafkaAcl.READ, topic)) {
            isComplete = false;
            return List.of();
        }
        if (await(admin.user().findTopic(KafkaAcl.READ, topic)).isEmpty()) {
            return List.of();
        }
        MessageLookup.Result found =
                lookup.find(topic, uniqueKey, sinceMs, Long.MAX_VALUE, MessageLookup.MAX_MESSAGES);
        isComplete &= found.searchedToMs() == null;
        return found.messages();
    }
}
