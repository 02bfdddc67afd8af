package io.mainstay.rocketmq.admin;

import io.mainstay.common.HealthChecks;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.ClientRegistry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds consumer groups whose members subscribe differently. Confined to the health checks' thread.
public final class SubscriptionConflicts {

    /// Subscriptions also differ during a rolling deployment, which is no problem.
    private static final long GRACE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Map<String, Long> sinceNanos = new HashMap<>();

    SubscriptionConflicts() {}

    public static void addCheck(HealthChecks checks, ClientRegistry clients, Clock clock) {
        SubscriptionConflicts conflicts = new SubscriptionConflicts();
        checks.addClusterCheck(
                "rocketmq-subscriptions-differ",
                "The members of RocketMQ consumer groups have subscribed differently for 10 minutes",
                "Compare them with 'mainstay rocketmq progress GROUP'. Give all members the same subscriptions, or use separate groups.",
                () -> conflicts.persistent(clients.localConsumers(), clock.nanoTime()));
    }

    List<String> persistent(Map<String, List<GroupMember>> groups, long nowNanos) {
        Set<String> differing = new TreeSet<>();
        groups.forEach(
                (name, members) -> {
                    if (!find(members).isEmpty()) {
                        differing.add(name);
                    }
                });
        sinceNanos.keySet().retainAll(differing);
        return differing.stream()
                .filter(
                        name ->
                                nowNanos - sinceNanos.computeIfAbsent(name, _ -> nowNanos)
                                        >= GRACE_NANOS)
                .toList();
    }

    /// Returns the topics that not all members subscribe to with the same filter. Members in broadcast
    /// mode share no offsets, so they may differ.
    public static List<String> find(List<GroupMember> members) {
        List<GroupMember> sharing =
                members.stream().filter(member -> !member.isBroadcast()).toList();
        Map<GroupMember.Subscription, Long> counts =
                sharing.stream()
                        .flatMap(SubscriptionConflicts::ownSubscriptions)
                        .collect(Collectors.groupingBy(each -> each, Collectors.counting()));
        return counts.entrySet().stream()
                .filter(each -> each.getValue() < sharing.size())
                .map(each -> each.getKey().topic())
                .distinct()
                .sorted()
                .toList();
    }

    /// Omits the retry topic, which the client library adds.
    public static Stream<GroupMember.Subscription> ownSubscriptions(GroupMember member) {
        return member.subscriptions().stream()
                .filter(each -> !each.topic().startsWith(RocketMqNames.RETRY_PREFIX));
    }
}
