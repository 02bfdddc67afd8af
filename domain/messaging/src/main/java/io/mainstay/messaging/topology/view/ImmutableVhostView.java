package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The [VhostView] of one revision.
///
/// Created in constant time, because it shares the state machine's persistent maps. Sorted lists
/// are built on first use, once per view (a few milliseconds for 10,000 queues), and never on the
/// message path.
public final class ImmutableVhostView implements VhostView {

    private final String name;
    private final VhostProfile profile;
    private final long incarnation;
    private final PersistentMap<String, RoutedExchange> exchanges;
    private final PersistentMap<String, QueueView> queues;
    private final PersistentMap<String, QueueView> delayQueues;
    private final PersistentMap<BindingDestination, PersistentMap<BindingView, Long>> incoming;
    private final List<PolicyView> policies;
    private final Map<VhostLimit, Long> limits;

    // Built lazily by any reader, always with the same immutable content.
    private @Nullable List<ExchangeView> sortedExchanges;
    private @Nullable List<QueueView> sortedQueues;
    private @Nullable List<BindingView> sortedBindings;

    /// @param limits a copy that is never modified
    public ImmutableVhostView(
            String name,
            VhostProfile profile,
            long incarnation,
            PersistentMap<String, RoutedExchange> exchanges,
            PersistentMap<String, QueueView> queues,
            PersistentMap<String, QueueView> delayQueues,
            PersistentMap<BindingDestination, PersistentMap<BindingView, Long>> incoming,
            List<PolicyView> policies,
            Map<VhostLimit, Long> limits) {
        this.name = name;
        this.profile = profile;
        this.incarnation = incarnation;
        this.exchanges = exchanges;
        this.queues = queues;
        this.delayQueues = delayQueues;
        this.incoming = incoming;
        this.policies = List.copyOf(policies);
        this.limits = Collections.unmodifiableMap(limits);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public VhostProfile profile() {
        return profile;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public @Nullable ExchangeView exchange(String exchange) {
        RoutedExchange found = exchanges.get(exchange);
        return found == null ? null : found.view();
    }

    @Override
    public @Nullable QueueView queue(String queue) {
        return queues.get(queue);
    }

    @Override
    public Collection<ExchangeView> exchanges() {
        List<ExchangeView> sorted = sortedExchanges;
        if (sorted == null) {
            sorted =
                    exchanges.values().stream()
                            .map(RoutedExchange::view)
                            .sorted(Comparator.comparing(ExchangeView::name))
                            .toList();
            sortedExchanges = sorted;
        }
        return sorted;
    }

    @Override
    public Collection<QueueView> queues() {
        List<QueueView> sorted = sortedQueues;
        if (sorted == null) {
            sorted =
                    queues.values().stream().sorted(Comparator.comparing(QueueView::name)).toList();
            sortedQueues = sorted;
        }
        return sorted;
    }

    @Override
    public Collection<QueueView> delayQueues() {
        return delayQueues.values();
    }

    @Override
    public void diffQueues(
            VhostView before, Consumer<QueueView> removed, Consumer<QueueView> added) {
        ImmutableVhostView earlier = (ImmutableVhostView) before;
        queues.diff(earlier.queues, removed, added);
        delayQueues.diff(earlier.delayQueues, removed, added);
    }

    /// By exchange, then in the order of declaration.
    @Override
    public List<BindingView> bindings() {
        List<BindingView> sorted = sortedBindings;
        if (sorted == null) {
            List<BindingView> all = new ArrayList<>();
            exchanges().forEach(exchange -> all.addAll(bindingsFrom(exchange.name())));
            sorted = List.copyOf(all);
            sortedBindings = sorted;
        }
        return sorted;
    }

    /// In the order of declaration.
    @Override
    public List<BindingView> bindingsFrom(String exchange) {
        RoutedExchange found = exchanges.get(exchange);
        return found == null ? List.of() : inDeclarationOrder(found.bindings());
    }

    /// By exchange, then in the order of declaration.
    @Override
    public List<BindingView> bindingsTo(String destination, boolean toExchange) {
        var found = incoming.get(new BindingDestination(destination, toExchange));
        return found == null
                ? List.of()
                : inDeclarationOrder(found).stream()
                        .sorted(Comparator.comparing(BindingView::source))
                        .toList();
    }

    private static List<BindingView> inDeclarationOrder(PersistentMap<BindingView, Long> bindings) {
        List<Map.Entry<BindingView, Long>> numbered = new ArrayList<>(bindings.size());
        bindings.forEach((binding, number) -> numbered.add(Map.entry(binding, number)));
        numbered.sort(Map.Entry.comparingByValue());
        return numbered.stream().map(Map.Entry::getKey).toList();
    }

    @Override
    public List<PolicyView> policies() {
        return policies;
    }

    @Override
    public Map<VhostLimit, Long> limits() {
        return limits;
    }

    @Override
    public void route(
            ExchangeView exchange,
            String routingKey,
            Supplier<FieldTable> headers,
            Collection<QueueView> into) {
        if (exchange.name().isEmpty()) {
            QueueView queue = queues.get(routingKey);
            if (queue != null) {
                addIfAbsent(queue, into);
            }
            return;
        }
        RoutedExchange found = exchanges.get(exchange.name());
        if (found != null && !tryFastRoute(found, routingKey, into)) {
            new ExchangeTraversal(exchanges, found, into).traverse(routingKey, headers);
        }
    }

    @Override
    public void route(
            ExchangeView exchange,
            List<String> routingKeys,
            Supplier<FieldTable> headers,
            Collection<QueueView> into) {
        RoutedExchange found = exchanges.get(exchange.name());
        if (exchange.name().isEmpty() || routingKeys.size() == 1) {
            for (String key : routingKeys) {
                route(exchange, key, headers, into);
            }
        } else if (found != null) {
            new ExchangeTraversal(exchanges, found, into).traverse(routingKeys, headers);
        }
    }

    /// The allocation-free fast path, for precomputed targets with no other exchange on the route.
    private static boolean tryFastRoute(
            RoutedExchange exchange, String routingKey, Collection<QueueView> into) {
        BindingTargetSet targets = exchange.routes().precomputedTargets(routingKey);
        if (targets == null || exchange.view().isDelayed()) {
            return false;
        }
        BindingTargetSet.TargetArrays flat = targets.arrays();
        boolean queuesOnly =
                flat.indirect.length == 0
                        && (exchange.view().alternate().isEmpty()
                                || (flat.queues.length > 0 && !TailQueues.isTail(flat.queues[0])));
        // A non-empty list is scanned once per queue, which is slower than a set for many queues.
        if (!queuesOnly || (!into.isEmpty() && flat.queues.length > 4)) {
            return false;
        }
        boolean wasEmpty = into.isEmpty();
        for (QueueView queue : flat.queues) {
            if (wasEmpty) {
                into.add(queue);
            } else {
                addIfAbsent(queue, into);
            }
        }
        return true;
    }

    private static void addIfAbsent(QueueView queue, Collection<QueueView> into) {
        // Most messages have one routing key, so this check avoids allocating an iterator.
        if (into.isEmpty() || !contains(into, queue.id())) {
            into.add(queue);
        }
    }

    static boolean contains(Collection<QueueView> queues, long id) {
        for (QueueView queue : queues) {
            if (queue.id() == id) {
                return true;
            }
        }
        return false;
    }
}
