package io.mainstay.topics.service;

import io.mainstay.common.BacklogTrend;
import io.mainstay.common.HealthChecks;
import io.mainstay.topics.api.GroupLag;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds the consumer groups of one namespace that fall behind: their lag in a topic grows, or they
/// have members but make no progress in a partition. Not thread-safe.
final class ConsumerLagTrend {

    private record Subscription(String group, String topic) {}

    private record Commit(Subscription subscription, int partition, long offset) {}

    private final Duration window;
    private final BacklogTrend<Subscription> totals;

    /// The time since which each committed offset has had unread records.
    private Map<Commit, Long> sinceNanos = Map.of();

    /// @param window see [BacklogTrend#WINDOW]
    ConsumerLagTrend(Duration window) {
        this.window = window;
        this.totals = new BacklogTrend<>(window);
    }

    /// Takes a sample, and describes the groups that fall behind.
    List<String> update(String namespace, List<GroupLag> groups, long nowNanos) {
        if (window.isZero()) {
            return List.of();
        }
        Map<Subscription, GroupLag> behind = behind(groups);
        Map<Subscription, Long> sizes = new HashMap<>();
        behind.forEach((key, lag) -> sizes.put(key, lag.records()));
        totals.update(sizes, nowNanos);

        Map<Commit, Long> previous = sinceNanos;
        sinceNanos = new HashMap<>();
        List<String> subjects = new ArrayList<>();
        behind.forEach(
                (key, lag) -> {
                    boolean isStalled = false;
                    for (GroupLag.Partition each : lag.partitions()) {
                        if (lag.members() > 0) {
                            Commit commit =
                                    new Commit(
                                            key,
                                            each.position().partition(),
                                            each.position().offset());
                            long since = previous.getOrDefault(commit, nowNanos);
                            sinceNanos.put(commit, since);
                            isStalled |= nowNanos - since >= window.toNanos();
                        }
                    }
                    if (lag.lagMs() >= window.toMillis() && (isStalled || totals.isGrowing(key))) {
                        subjects.add(describe(namespace, key, lag));
                    }
                });
        return subjects;
    }

    /// Omits the partitions whose lag is unknown, so that they do not hide the others.
    private static Map<Subscription, GroupLag> behind(List<GroupLag> groups) {
        Map<Subscription, GroupLag> behind = new LinkedHashMap<>();
        for (GroupLag group : groups) {
            List<GroupLag.Partition> unread =
                    group.partitions().stream().filter(each -> each.lagMs() > 0).toList();
            new GroupLag(group.name(), group.members(), unread)
                    .byTopic()
                    .forEach(
                            (topic, lag) -> behind.put(new Subscription(group.name(), topic), lag));
        }
        return behind;
    }

    private static String describe(String namespace, Subscription key, GroupLag lag) {
        return "%s on topic '%s' (%d records, %d s behind)"
                .formatted(
                        HealthChecks.subject(namespace, key.group),
                        key.topic,
                        lag.records(),
                        lag.lagMs() / 1_000);
    }
}
