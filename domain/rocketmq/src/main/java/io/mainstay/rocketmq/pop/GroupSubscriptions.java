package io.mainstay.rocketmq.pop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.TopicView;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// What the other members of a group subscribe to, as it concerns one subscription. Confined to its poller's executor.
final class GroupSubscriptions {
    /// Outlasts the reconnect of a member whose node has failed.
    private static final long REMEMBER_MS = 30_000;

    static final int MAX_FILTERS = 32;

    private record Other(MessageFilter filter, long seenMs) {}

    private final GroupMember.Subscription own;
    private final Map<Long, Other> others = new TreeMap<>();
    private final Set<String> pulledTopics = new HashSet<>();
    private boolean hasTooManyFilters;

    GroupSubscriptions(String topic, MessageFilter filter) {
        this.own = new GroupMember.Subscription(topic, filter.type(), filter.expression());
    }

    void update(List<GroupMember> members, long nowMs) {
        pulledTopics.clear();
        hasTooManyFilters = false;
        others.values().removeIf(other -> nowMs - other.seenMs() > REMEMBER_MS);
        for (GroupMember member : members) {
            for (GroupMember.Subscription subscription : member.subscriptions()) {
                if (member.kind() != GroupMember.Kind.POP) {
                    if (!member.isBroadcast()) {
                        pulledTopics.add(subscription.topic());
                    }
                } else if (subscription.topic().equals(own.topic()) && !subscription.equals(own)) {
                    remember(subscription, nowMs);
                }
            }
        }
    }

    private void remember(GroupMember.Subscription subscription, long nowMs) {
        byte[] text = (subscription.type() + " " + subscription.expression()).getBytes(UTF_8);
        long fingerprint = UUID.nameUUIDFromBytes(text).getMostSignificantBits() | 1;
        Other known = others.get(fingerprint);
        if (known != null || others.size() < MAX_FILTERS) {
            others.put(
                    fingerprint,
                    new Other(known == null ? subscription.parse() : known.filter(), nowMs));
        } else {
            hasTooManyFilters = true;
        }
    }

    /// Whether a member's filter is not remembered. Consuming would then skip that member's messages.
    boolean hasTooManyFilters() {
        return hasTooManyFilters;
    }

    /// Whether remoting consumers have the topic's queues. They would get each message too.
    boolean isPulled(TopicView topic) {
        return pulledTopics.contains(RocketMqNames.clientTopic(topic.name()));
    }

    List<Long> otherFilters() {
        return List.copyOf(others.keySet());
    }

    /// Returns the fingerprint of another filter that matches the message, or 0.
    long otherFilterOf(Message message) {
        for (Map.Entry<Long, Other> other : others.entrySet()) {
            if (other.getValue().filter().matches(message::property)) {
                return other.getKey();
            }
        }
        return 0;
    }
}
