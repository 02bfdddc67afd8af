package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Check;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Selects the effective policy for a queue or exchange from a virtual host's policies, or from its
/// operator policies.
///
/// Among the policies whose pattern matches the name, the highest priority wins; ties go to the
/// first policy name. A policy does not apply to a queue type that does not support one of its
/// keys. Immutable.
public final class PolicyMatcher {

    private static final String NO_POLICY =
            "Policies do not apply to the queue of a delayed exchange";

    public static final PolicyMatcher NONE = new PolicyMatcher(List.of());

    private static final Set<String> STREAM_KEYS =
            Set.of("max-age", "stream-max-segment-size-bytes", "initial-cluster-size");
    private static final Set<String> NOT_FOR_CLASSIC =
            Set.of(
                    "delivery-limit",
                    "dead-letter-strategy",
                    "max-in-memory-length",
                    "max-in-memory-bytes",
                    "target-group-size");
    private static final Set<String> NOT_FOR_QUORUM =
            Set.of(
                    "max-priority",
                    "queue-mode",
                    "ha-mode",
                    "ha-params",
                    "ha-sync-mode",
                    "ha-promote-on-shutdown",
                    "ha-promote-on-failure",
                    "queue-master-locator");
    private static final Set<String> NOT_FOR_STREAM =
            Set.of(
                    "expires",
                    "message-ttl",
                    "dead-letter-exchange",
                    "dead-letter-routing-key",
                    "max-length",
                    "overflow");

    private final List<CompiledPolicy> byPriority;

    private PolicyMatcher(List<CompiledPolicy> byPriority) {
        this.byPriority = byPriority;
    }

    public static PolicyMatcher of(Collection<PolicyView> policies) {
        return new PolicyMatcher(
                policies.stream()
                        .sorted(
                                Comparator.comparingInt(PolicyView::priority)
                                        .reversed()
                                        .thenComparing(PolicyView::name))
                        .map(
                                policy ->
                                        new CompiledPolicy(
                                                policy, BoundedPattern.of(policy.pattern())))
                        .toList());
    }

    public @Nullable PolicyView matchExchange(String name) {
        for (CompiledPolicy candidate : byPriority) {
            String applyTo = candidate.policy.applyTo();
            if ((applyTo.equals("all") || applyTo.equals("exchanges"))
                    && candidate.pattern.isFoundIn(name)) {
                return candidate.policy;
            }
        }
        return null;
    }

    public @Nullable PolicyView matchQueue(String name, QueueView.Type type) {
        for (CompiledPolicy candidate : byPriority) {
            if (candidate.appliesTo(type) && candidate.pattern.isFoundIn(name)) {
                return candidate.policy;
            }
        }
        return null;
    }

    private record CompiledPolicy(PolicyView policy, BoundedPattern pattern) {

        boolean appliesTo(QueueView.Type type) {
            String typeScope =
                    switch (type) {
                        case CLASSIC -> "classic_queues";
                        case QUORUM -> "quorum_queues";
                        case STREAM -> "streams";
                        case DELAYED -> throw new Check.InvariantViolation(NO_POLICY);
                    };
            String applyTo = policy.applyTo();
            return (applyTo.equals("all") || applyTo.equals("queues") || applyTo.equals(typeScope))
                    && policy.definition().values().keySet().stream()
                            .allMatch(key -> supportsKey(type, key));
        }

        private static boolean supportsKey(QueueView.Type type, String key) {
            return switch (type) {
                case CLASSIC -> !NOT_FOR_CLASSIC.contains(key) && !STREAM_KEYS.contains(key);
                case QUORUM -> !NOT_FOR_QUORUM.contains(key) && !STREAM_KEYS.contains(key);
                case STREAM ->
                        !NOT_FOR_STREAM.contains(key)
                                && !NOT_FOR_CLASSIC.contains(key)
                                && !NOT_FOR_QUORUM.contains(key);
                case DELAYED -> throw new Check.InvariantViolation(NO_POLICY);
            };
        }
    }
}
