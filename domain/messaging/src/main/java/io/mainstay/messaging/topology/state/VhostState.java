package io.mainstay.messaging.topology.state;

import io.mainstay.common.Check;
import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.topology.view.BindingDestination;
import io.mainstay.messaging.topology.view.BindingTarget;
import io.mainstay.messaging.topology.view.ImmutableVhostView;
import io.mainstay.messaging.topology.view.RoutedExchange;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;

/// The state of one virtual host: exchanges, queues, bindings and policies. Callers validate
/// changes; this class only maintains the invariants. Both ends of a binding exist and index it,
/// and an auto-delete exchange is deleted with its last outgoing binding.
///
/// The maps are persistent data structures. A view copies only references, and a change copies only
/// the few dozen trie nodes that it touches, regardless of size.
final class VhostState {

    private final String name;
    private final TopologyQueueIndex index;
    private final VhostPolicies policies = new VhostPolicies();
    private final EnumMap<VhostLimit, Long> limits = new EnumMap<>(VhostLimit.class);
    private VhostProfile profile;
    private long incarnation;
    private PersistentMap<String, RoutedExchange> exchanges = PersistentMap.empty();
    private PersistentMap<String, QueueView> queues = PersistentMap.empty();
    private PersistentMap<String, QueueView> delayQueues = PersistentMap.empty();
    private PersistentMap<BindingDestination, PersistentMap<BindingView, Long>> incoming =
            PersistentMap.empty();
    private long heapBytes;
    private long fanoutBytes;
    private int bindingCount;
    private long lastBindingNumber;

    VhostState(String name, VhostProfile profile, TopologyQueueIndex index) {
        this.name = name;
        this.profile = profile;
        this.index = index;
    }

    String name() {
        return name;
    }

    VhostProfile profile() {
        return profile;
    }

    /// See [io.mainstay.messaging.api.VhostView#incarnation].
    long incarnation() {
        return incarnation;
    }

    void incarnation(long number) {
        incarnation = number;
    }

    void profile(VhostProfile other) {
        profile = other;
    }

    VhostPolicies policies() {
        return policies;
    }

    EnumMap<VhostLimit, Long> limits() {
        return limits;
    }

    PersistentMap<String, RoutedExchange> exchanges() {
        return exchanges;
    }

    PersistentMap<String, QueueView> queues() {
        return queues;
    }

    /// Estimates the heap of the queues, exchanges and bindings.
    TopologyHeapUsage heapUsage() {
        return new TopologyHeapUsage(
                heapBytes + policies.heapBytes(), policies.heapBytes(), fanoutBytes);
    }

    /// Counts the growth of a queue, or of the bindings to a destination.
    private void charge(String destination, long bytes) {
        heapBytes += bytes;
        if (destination.startsWith(QueueView.FANOUT_PREFIX)) {
            fanoutBytes += bytes;
        }
    }

    private static long sizeOf(@Nullable QueueView queue) {
        return queue == null ? 0 : TopologySizes.ofQueue(queue.name(), queue.arguments());
    }

    private static long sizeOf(@Nullable ExchangeView exchange) {
        return exchange == null
                ? 0
                : TopologySizes.ofExchange(exchange.name(), exchange.arguments())
                        + sizeOf(exchange.delayQueue());
    }

    private static long sizeOf(BindingView binding) {
        return TopologySizes.ofBinding(
                binding.source(), binding.destination(), binding.routingKey(), binding.arguments());
    }

    int bindingCount() {
        return bindingCount;
    }

    long lastBindingNumber() {
        return lastBindingNumber;
    }

    void lastBindingNumber(long number) {
        lastBindingNumber = number;
    }

    @Nullable ExchangeView exchange(String exchange) {
        RoutedExchange found = exchanges.get(exchange);
        return found == null ? null : found.view();
    }

    @Nullable QueueView queue(String queue) {
        return queues.get(queue);
    }

    boolean hasBindingsFrom(String exchange) {
        return !requireExchange(exchange).bindings().isEmpty();
    }

    boolean hasBinding(BindingView binding) {
        RoutedExchange source = exchanges.get(binding.source());
        return source != null && source.bindings().get(binding) != null;
    }

    void add(ExchangeView exchange) {
        ExchangeView effective = policies.applyTo(exchange);
        heapBytes += sizeOf(effective) - sizeOf(exchange(exchange.name()));
        exchanges = exchanges.with(exchange.name(), RoutedExchange.of(effective));
        QueueView delayQueue = exchange.delayQueue();
        if (delayQueue != null) {
            delayQueues = delayQueues.with(exchange.name(), delayQueue);
        }
    }

    QueueView add(QueueView queue) {
        QueueView effective = policies.applyTo(queue);
        charge(queue.name(), sizeOf(effective) - sizeOf(queue(queue.name())));
        queues = queues.with(queue.name(), effective);
        index.put(effective);
        return effective;
    }

    /// @param binding a new binding whose source and destination exist
    void add(BindingView binding) {
        add(binding, ++lastBindingNumber);
    }

    void add(BindingView binding, long number) {
        BindingTarget target = target(binding);
        exchanges =
                exchanges.with(
                        binding.source(),
                        requireExchange(binding.source()).with(binding, number, target));
        BindingDestination destination = destination(binding);
        incoming = incoming.with(destination, bindingsTo(destination).with(binding, number));
        bindingCount++;
        charge(binding.destination(), sizeOf(binding));
    }

    void remove(BindingView binding) {
        Deque<String> unused = new ArrayDeque<>();
        detach(binding, unused);
        removeUnusedExchanges(unused);
    }

    void remove(QueueView queue) {
        Deque<String> unused = new ArrayDeque<>();
        bindingsTo(new BindingDestination(queue.name(), false))
                .keys()
                .forEach(binding -> detach(binding, unused));
        charge(queue.name(), -sizeOf(queue(queue.name())));
        queues = queues.without(queue.name());
        index.remove(queue);
        removeUnusedExchanges(unused);
    }

    void remove(ExchangeView exchange) {
        Deque<String> unused = new ArrayDeque<>();
        removeExchange(exchange.name(), unused);
        removeUnusedExchanges(unused);
    }

    /// Uses a work list instead of recursion, because chains of exchanges can be long.
    private void removeUnusedExchanges(Deque<String> unused) {
        for (String exchange = unused.poll(); exchange != null; exchange = unused.poll()) {
            if (exchanges.get(exchange) != null) {
                removeExchange(exchange, unused);
            }
        }
    }

    private void removeExchange(String exchange, Deque<String> unused) {
        bindingsTo(new BindingDestination(exchange, true))
                .keys()
                .forEach(binding -> detach(binding, unused));
        requireExchange(exchange)
                .bindings()
                .keys()
                .forEach(binding -> detach(binding, new ArrayDeque<>()));
        heapBytes -= sizeOf(exchange(exchange));
        exchanges = exchanges.without(exchange);
        delayQueues = delayQueues.without(exchange);
    }

    private void detach(BindingView binding, Deque<String> unused) {
        RoutedExchange updated =
                requireExchange(binding.source()).without(binding, target(binding));
        exchanges = exchanges.with(binding.source(), updated);
        BindingDestination destination = destination(binding);
        PersistentMap<BindingView, Long> remaining = bindingsTo(destination).without(binding);
        incoming =
                remaining.isEmpty()
                        ? incoming.without(destination)
                        : incoming.with(destination, remaining);
        bindingCount--;
        charge(binding.destination(), -sizeOf(binding));
        if (updated.view().autoDelete() && updated.bindings().isEmpty()) {
            unused.add(binding.source());
        }
    }

    /// Re-evaluates every queue and exchange after a policy change, and replaces those that
    /// changed, also in the routes.
    void applyPolicies() {
        for (RoutedExchange exchange : exchanges.values()) {
            ExchangeView effective = policies.applyTo(exchange.view());
            if (!effective.equals(exchange.view())) {
                exchanges = exchanges.with(effective.name(), exchange.withView(effective));
            }
        }
        for (QueueView queue : queues.values()) {
            QueueView effective = policies.applyTo(queue);
            if (!effective.equals(queue)) {
                replace(queue, effective);
            }
        }
    }

    void replace(QueueView before, QueueView after) {
        charge(after.name(), sizeOf(after) - sizeOf(queue(after.name())));
        queues = queues.with(after.name(), after);
        index.put(after);
        for (BindingView binding : bindingsTo(new BindingDestination(after.name(), false)).keys()) {
            RoutedExchange source =
                    requireExchange(binding.source())
                            .retargeted(
                                    binding,
                                    new BindingTarget.ToQueue(before),
                                    new BindingTarget.ToQueue(after));
            exchanges = exchanges.with(binding.source(), source);
        }
    }

    ImmutableVhostView view() {
        List<PolicyView> all = new ArrayList<>(policies.userPolicies());
        all.addAll(policies.operatorPolicies());
        return new ImmutableVhostView(
                name,
                profile,
                incarnation,
                exchanges,
                queues,
                delayQueues,
                incoming,
                all,
                new EnumMap<>(limits));
    }

    private RoutedExchange requireExchange(String exchange) {
        return Check.present(exchanges.get(exchange), "Exchange '%s' does not exist", exchange);
    }

    private PersistentMap<BindingView, Long> bindingsTo(BindingDestination destination) {
        PersistentMap<BindingView, Long> found = incoming.get(destination);
        return found == null ? PersistentMap.empty() : found;
    }

    private BindingTarget target(BindingView binding) {
        return binding.toExchange()
                ? new BindingTarget.ToExchange(binding.destination())
                : new BindingTarget.ToQueue(
                        Check.present(
                                queues.get(binding.destination()),
                                "Queue '%s' does not exist",
                                binding.destination()));
    }

    private static BindingDestination destination(BindingView binding) {
        return new BindingDestination(binding.destination(), binding.toExchange());
    }
}
