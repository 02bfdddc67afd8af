package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result;
import io.mainstay.kernel.tier.TierPolicy;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.stream.Stream;

/// The policy keys for tiered storage of queues and streams.
public final class QueueTierRules {

    static final String ENABLE = "remote-storage-enable";
    static final String LOCAL_MS = "local-retention-ms";
    static final String LOCAL_BYTES = "local-retention-bytes";

    private static final long NO_LIMIT = -1;

    private QueueTierRules() {}

    /// Returns null for a queue that is not uploaded, or does not exist.
    public static @Nullable TierPolicy policyOf(TopologyView topology, long queueId) {
        QueueView queue = topology.queue(queueId);
        VhostView vhost =
                queue == null || queue.policy().isEmpty() ? null : topology.vhost(queue.vhost());
        if (queue == null || vhost == null) {
            return null;
        }
        for (PolicyView policy : vhost.policies()) {
            FieldTable keys = policy.definition();
            if (!policy.operator()
                    && policy.name().equals(queue.policy())
                    && Boolean.TRUE.equals(keys.get(ENABLE))) {
                return new TierPolicy(
                        limit(keys, LOCAL_MS), limit(keys, LOCAL_BYTES), NO_LIMIT, NO_LIMIT);
            }
        }
        return null;
    }

    private static long limit(FieldTable keys, String key) {
        Long limit = FieldNumbers.integer(keys.get(key));
        return limit == null ? NO_LIMIT : limit;
    }

    /// Returns the rejection of a policy whose keys could have no effect, or null.
    ///
    /// @param unavailable the reason why tiering cannot be enabled, if there is one
    public static Result.@Nullable Rejected<TopologyUpdate> validate(
            FieldTable keys, Optional<String> unavailable) {
        Optional<String> error =
                Boolean.TRUE.equals(keys.get(ENABLE))
                        ? unavailable.map(reason -> ENABLE + " cannot be set: " + reason)
                        : Stream.of(LOCAL_MS, LOCAL_BYTES)
                                .filter(key -> keys.get(key) != null)
                                .findFirst()
                                .map(key -> key + " requires " + ENABLE);
        return error.map(
                        message ->
                                new Result.Rejected<TopologyUpdate>(
                                        MessagingError.PRECONDITION_FAILED, message))
                .orElse(null);
    }
}
