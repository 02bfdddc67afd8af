package io.mainstay.messaging.topology.rules;

import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.QueueView.Type;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// Determines the replicas that a durable queue requests, and where its leader is placed. The
/// queue's arguments decide, or else the policy that is effective when it is declared.
public final class ReplicaCountRules {

    /// The stored name; see [ReplicasArgumentAlias].
    static final String ARGUMENT = "x-copies";

    static final String POLICY_KEY = "copies";

    private static final String LOCATOR = "queue-leader-locator";
    private static final String OLD_LOCATOR = "queue-master-locator";
    private static final String CLIENT_LOCAL = "client-local";

    /// RabbitMQ's names for the replica count, by queue type: the argument, then the policy key.
    private static final Map<Type, List<String>> RABBITMQ_ALIASES =
            Map.of(
                    Type.QUORUM, List.of("x-quorum-initial-group-size", "target-group-size"),
                    Type.STREAM, List.of("x-initial-cluster-size", "initial-cluster-size"));

    private static final Set<String> PLACEMENT_POLICY_KEYS =
            Set.of(POLICY_KEY, LOCATOR, OLD_LOCATOR, "target-group-size", "initial-cluster-size");

    private ReplicaCountRules() {}

    /// Returns the requested number of replicas, at most 5; 0 for the default.
    public static int requestedFactor(DeclareQueue request, VhostView vhost) {
        Type type = QueueArgument.type(request.arguments());
        if (type == null || !QueueRules.isDurable(request)) {
            return 0;
        }
        List<String> aliases = RABBITMQ_ALIASES.getOrDefault(type, List.of(ARGUMENT, POLICY_KEY));
        Object replicas = argument(request.arguments(), type);
        PolicyView policy = replicas == null ? effectivePolicy(vhost, request.name(), type) : null;
        if (policy != null) {
            replicas = policy.definition().get(POLICY_KEY);
            if (replicas == null) {
                replicas = policy.definition().get(aliases.getLast());
            }
        }
        return factorOf(replicas);
    }

    /// Returns the number of replicas that a queue's own arguments request, in the same way.
    public static int requestedFactor(QueueView queue) {
        return factorOf(argument(queue.arguments(), queue.type()));
    }

    private static @Nullable Object argument(FieldTable arguments, Type type) {
        Object replicas = arguments.get(ARGUMENT);
        List<String> aliases = RABBITMQ_ALIASES.get(type);
        return replicas != null || aliases == null ? replicas : arguments.get(aliases.getFirst());
    }

    private static int factorOf(@Nullable Object replicas) {
        Long number = replicas == null ? null : FieldNumbers.integer(replicas);
        return number == null ? 0 : Math.clamp(number, 0, DataGroups.MAX_FACTOR);
    }

    /// Whether the queue's leader should be the node that received the declaration. That is the
    /// default only for a queue with one replica.
    public static boolean isClientLocal(DeclareQueue request, VhostView vhost, int factor) {
        Type type = QueueArgument.type(request.arguments());
        Object locator = locatorIn(request.arguments(), "x-");
        PolicyView policy =
                locator != null || type == null
                        ? null
                        : effectivePolicy(vhost, request.name(), type);
        if (policy != null) {
            locator = locatorIn(policy.definition(), "");
        }
        return locator == null ? factor == 1 : locator.equals(CLIENT_LOCAL);
    }

    private static @Nullable Object locatorIn(FieldTable settings, String prefix) {
        Object locator = settings.get(prefix + LOCATOR);
        return locator == null ? settings.get(prefix + OLD_LOCATOR) : locator;
    }

    /// Skips pattern matching if no policy has a placement key, which is the case in most virtual
    /// hosts.
    private static @Nullable PolicyView effectivePolicy(VhostView vhost, String name, Type type) {
        List<PolicyView> all =
                vhost.policies().stream().filter(candidate -> !candidate.operator()).toList();
        boolean relevant =
                all.stream()
                        .flatMap(candidate -> candidate.definition().values().keySet().stream())
                        .anyMatch(PLACEMENT_POLICY_KEYS::contains);
        return relevant ? PolicyMatcher.of(all).matchQueue(name, type) : null;
    }
}
