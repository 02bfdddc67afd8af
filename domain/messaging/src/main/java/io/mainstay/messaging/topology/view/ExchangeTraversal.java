package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.view.BindingTarget.ToExchange;
import io.mainstay.messaging.topology.view.BindingTarget.ToQueue;

import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Routes one message through the graph of exchanges. Each exchange is visited once, so cycles
/// terminate. Most messages visit one exchange and reach few queues, so the sets for larger cases
/// are allocated lazily.
final class ExchangeTraversal implements BindingTargetCollector {

    /// Below this number of queues, duplicates are detected by a linear scan.
    private static final int LINEAR_SCAN_LIMIT = 8;

    private final PersistentMap<String, RoutedExchange> exchanges;
    private final RoutedExchange start;
    private final Collection<QueueView> into;
    private final List<RoutedExchange> toVisit = new ArrayList<>(1);

    /// The ids of the queues in `into`, once there are many.
    private @Nullable LongHashSet queueIds;

    /// The names of the exchanges that are visited or queued for a visit, once there is a second
    /// one.
    private @Nullable Set<String> seenExchanges;

    private boolean matched;
    private List<String> keys = List.of();
    private Supplier<FieldTable> message = () -> FieldTable.EMPTY;

    ExchangeTraversal(
            PersistentMap<String, RoutedExchange> exchanges,
            RoutedExchange start,
            Collection<QueueView> into) {
        this.exchanges = exchanges;
        this.start = start;
        this.into = into;
    }

    void traverse(String routingKey, Supplier<FieldTable> headers) {
        traverse(List.of(routingKey), headers);
    }

    void traverse(List<String> routingKeys, Supplier<FieldTable> headers) {
        message = headers;
        keys = routingKeys;
        toVisit.add(start);
        for (int i = 0; i < toVisit.size(); i++) {
            RoutedExchange exchange = toVisit.get(i);
            QueueView delayQueue = exchange.view().delayQueue();
            if (delayQueue != null && DelayHeader.delayMs(headers.get()) > 0) {
                addQueue(delayQueue);
                continue;
            }
            matched = false;
            for (String key : routingKeys) {
                exchange.routes().route(key, headers, this);
            }
            String alternate = exchange.view().alternate();
            if (!matched && !alternate.isEmpty()) {
                addExchange(alternate);
            }
        }
    }

    @Override
    public void add(BindingTarget target) {
        switch (target) {
            case ToQueue(QueueView queue) -> addQueue(queue);
            case ToExchange(String name) -> addExchange(name);
            case BindingTarget.Filtered filtered -> {
                if (filtered.filter().matches(message, start.view().name(), keys.getFirst())) {
                    add(filtered.destination());
                }
            }
        }
    }

    @Override
    public void addAll(BindingTargetSet targets) {
        BindingTargetSet.TargetArrays flat = targets.arrays();
        for (QueueView queue : flat.queues) {
            addQueue(queue);
        }
        for (BindingTarget target : flat.indirect) {
            add(target);
        }
    }

    private void addQueue(QueueView queue) {
        matched = matched || !TailQueues.isTail(queue);
        if (markQueueSeen(queue.id())) {
            into.add(queue);
        }
    }

    private boolean markQueueSeen(long id) {
        if (queueIds == null) {
            if (into.size() < LINEAR_SCAN_LIMIT) {
                return into.isEmpty() || !ImmutableVhostView.contains(into, id);
            }
            LongHashSet all = new LongHashSet();
            into.forEach(queue -> all.add(queue.id()));
            queueIds = all;
        }
        return queueIds.add(id);
    }

    private void addExchange(String name) {
        matched = true;
        if (seenExchanges == null) {
            seenExchanges = new HashSet<>();
            seenExchanges.add(start.view().name());
        }
        if (seenExchanges.add(name)) {
            RoutedExchange exchange = exchanges.get(name);
            if (exchange != null) {
                toVisit.add(exchange);
            }
        }
    }
}
