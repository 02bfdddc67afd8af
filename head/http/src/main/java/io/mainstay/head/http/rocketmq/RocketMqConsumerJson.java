package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.SubscriptionConflicts;
import io.mainstay.rocketmq.api.GroupMember;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// A connected RocketMQ consumer.
///
/// @param kind `push`, `pull` or `pop`
/// @param subscriptions the filter expression of each topic
record RocketMqConsumerJson(
        String clientId,
        String address,
        String kind,
        boolean broadcast,
        Map<String, String> subscriptions) {

    static RocketMqConsumerJson of(GroupMember member) {
        Map<String, String> filters = new TreeMap<>();
        SubscriptionConflicts.ownSubscriptions(member)
                .forEach(each -> filters.put(each.topic(), each.expression()));
        return new RocketMqConsumerJson(
                member.clientId(),
                member.address(),
                member.kind().name().toLowerCase(Locale.ROOT),
                member.isBroadcast(),
                filters);
    }
}
