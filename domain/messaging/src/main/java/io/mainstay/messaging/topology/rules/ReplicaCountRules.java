package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView.Type;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// How many copies of a durable queue its arguments ask for, or else the policy that is in effect for it when it is declared, and where the only one is to be.
public final class ReplicaCountRules {

    static final String ARGUMENT = "x-copies";
    static final String POLICY_KEY = "copies";

    private static final String LOCATOR = "queue-leader-locator";
    private static final String CLIENT_LOCAL = "client-local";

    /// What RabbitMQ calls the same, by type of queue: argument and key of policies.
    private static final Map<Type, List<String>> RABBITMQ_ALIASES =
            Map.of(
                    Type.QUORUM, List.of("x-quorum-initial-group-size", "target-group-size"),
                    Type.STREAM, List.of("x-initial-cluster-size", "initial-cluster-size"));

    private static final Set<String> PLACEMENT_POLICY_KEYS =
            Set.of(POLICY_KEY, LOCATOR, "target-group-size", "initial-cluster-size");

    private ReplicaCountRules() {}

    /// Whether the queue is to have one copy only.
    public static boolean isSingleReplica(DeclareQueue request, VhostView vhost) {
        Type type = QueueArgument.type(request.arguments());
        if (type == null || !QueueRules.isDurable(request)) {
            return false;
        }
        List<String> aliases = RABBITMQ_ALIASES.getOrDefault(type, List.of(ARGUMENT, POLICY_KEY));
        Object replicas = request.arguments().get(ARGUMENT);
        if (replicas == null) {
            replicas = request.arguments().get(aliases.getFirst());
        }
        PolicyView policy = replicas == null ? effectivePolicy(vhost, request.name(), type) : null;
        if (policy != null) {
            replicas = policy.definition().get(POLICY_KEY);
            if (replicas == null) {
                replicas = policy.definition().get(aliases.getLast());
            }
        }
        Long number = replicas == null ? null : FieldNumbers.integer(replicas);
        return number != null && number == 1;
    }

    /// Whether the only copy is to be at the node that is asked for the queue, rather than where there are fewest.
    public static boolean isClientLocal(DeclareQueue request, VhostView vhost) {
        Type type = QueueArgument.type(request.arguments());
        Object locator = request.arguments().get("x-" + LOCATOR);
        PolicyView policy = locator != null || type == null ? null : effectivePolicy(vhost, request.name(), type);
        if (policy != null) {
            locator = policy.definition().get(LOCATOR);
        }
        return locator == null || locator.equals(CLIENT_LOCAL);
    }

    /// Most virtual hosts have no policy that speaks of it: then no pattern is looked at.
    private static @Nullable PolicyView effectivePolicy(VhostView vhost, String name, Type type) {
        List<PolicyView> all = vhost.policies().stream().filter(candidate -> !candidate.operator()).toList();
        boolean relevant =
                all.stream()
                        .flatMap(candidate -> candidate.definition().values().keySet().stream())
                        .anyMatch(PLACEMENT_POLICY_KEYS::contains);
        return relevant ? PolicyMatcher.of(all).matchQueue(name, type) : null;
    }
}
