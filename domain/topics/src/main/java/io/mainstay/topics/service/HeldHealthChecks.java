package io.mainstay.topics.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.HeldSummary;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/// Reports held batches that need an operator. A node checks the partitions that it leads.
record HeldHealthChecks(
        TopicStore store, ReplicatedService<PartitionsMachine, Result<AppendedBatch>> partitions) {
    /// Exceeds the delay that clock skew can cause.
    private static final long OVERDUE_MS = 2 * ClockReading.MAX_SKEW_MS;

    void register(HealthChecks checks) {
        checks.addClusterCheck(
                "half-messages-unresolved",
                "Topics have half messages without a decision after their last check",
                "List them with 'mainstay rocketmq pending --half TOPIC', and decide with 'mainstay rocketmq resolve'.",
                () -> topicsWhere((held, _) -> held.counts().unresolved() > 0));
        checks.addClusterCheck(
                "held-messages-overdue",
                "Topics have delayed or committed messages that are overdue",
                "Free disk space, or look for read errors in the log of the partition's leader.",
                () -> topicsWhere((held, nowMs) -> held.nextReleaseMs() < nowMs - OVERDUE_MS));
    }

    private List<String> topicsWhere(BiPredicate<HeldSummary, Long> hasProblem) {
        Set<String> found = new TreeSet<>();
        for (var replica : partitions.locals()) {
            for (var each : replica.machine().heldSummaries().entrySet()) {
                if (replica.isLeader()
                        && hasProblem.test(each.getValue(), replica.group().timeMs())
                        && store.topics().topicOf(each.getKey()) instanceof TopicView topic) {
                    found.add(HealthChecks.subject(topic.namespace(), topic.name()));
                }
            }
        }
        return List.copyOf(found);
    }
}
