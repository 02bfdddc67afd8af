package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.topology.rules.EffectiveSettings;
import io.mainstay.messaging.topology.rules.PolicyMatcher;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Stores the policies and operator policies of one virtual host by name, and applies them to its
/// queues and exchanges.
///
/// The effective settings are derived and are not in snapshots. Replicas therefore agree on the
/// state even if they compile patterns differently.
final class VhostPolicies {

    private final TreeMap<String, PolicyView> userPolicies = new TreeMap<>();
    private final TreeMap<String, PolicyView> operatorPolicies = new TreeMap<>();
    private PolicyMatcher userMatcher = PolicyMatcher.NONE;
    private PolicyMatcher operatorMatcher = PolicyMatcher.NONE;
    private long heapBytes;

    Collection<PolicyView> userPolicies() {
        return userPolicies.values();
    }

    Collection<PolicyView> operatorPolicies() {
        return operatorPolicies.values();
    }

    int count(boolean operator) {
        return policiesOfKind(operator).size();
    }

    @Nullable PolicyView find(String name, boolean operator) {
        return policiesOfKind(operator).get(name);
    }

    void put(PolicyView policy) {
        policiesOfKind(policy.operator()).put(policy.name(), policy);
        compile();
    }

    void remove(String name, boolean operator) {
        policiesOfKind(operator).remove(name);
        compile();
    }

    private TreeMap<String, PolicyView> policiesOfKind(boolean operator) {
        return operator ? operatorPolicies : userPolicies;
    }

    long heapBytes() {
        return heapBytes;
    }

    private void compile() {
        heapBytes =
                Stream.concat(userPolicies().stream(), operatorPolicies().stream())
                        .mapToLong(
                                policy ->
                                        TopologySizes.ofPolicy(
                                                policy.name(),
                                                policy.pattern(),
                                                policy.definition()))
                        .sum();
        userMatcher = PolicyMatcher.of(userPolicies.values());
        operatorMatcher = PolicyMatcher.of(operatorPolicies.values());
    }

    /// Returns the exchange with its effective policy applied.
    ExchangeView applyTo(ExchangeView x) {
        PolicyView policy = userMatcher.matchExchange(x.name());
        return new ExchangeView(
                x.vhost(),
                x.name(),
                x.type(),
                x.routing(),
                x.delayQueue(),
                x.durable(),
                x.autoDelete(),
                x.internal(),
                x.arguments(),
                EffectiveSettings.alternateExchange(x.arguments(), policy),
                nameOf(policy));
    }

    /// Returns the queue with its effective policies applied.
    QueueView applyTo(QueueView q) {
        PolicyView policy = userMatcher.matchQueue(q.name(), q.type());
        PolicyView operator = operatorMatcher.matchQueue(q.name(), q.type());
        return new QueueView(
                q.id(),
                q.group(),
                q.vhost(),
                q.name(),
                q.type(),
                q.durable(),
                q.autoDelete(),
                q.owner(),
                q.arguments(),
                EffectiveSettings.of(q.type(), q.arguments(), policy, operator),
                nameOf(policy),
                nameOf(operator));
    }

    private static String nameOf(@Nullable PolicyView policy) {
        return policy == null ? "" : policy.name();
    }
}
