package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.message.FieldTable;

import java.util.function.Supplier;

/// Routes for a direct exchange: a binding matches if its key equals the routing key.
record DirectRoutes(PersistentMap<String, BindingTargetSet> byKey) implements ExchangeRoutes {

    static final DirectRoutes NONE = new DirectRoutes(PersistentMap.empty());

    @Override
    public DirectRoutes with(BindingView binding, long number, BindingTarget target) {
        String key = binding.routingKey();
        return new DirectRoutes(byKey.with(key, precomputedTargets(key).with(target)));
    }

    @Override
    public DirectRoutes without(BindingView binding, BindingTarget target) {
        String key = binding.routingKey();
        BindingTargetSet remaining = precomputedTargets(key).without(target);
        return new DirectRoutes(
                remaining.isEmpty() ? byKey.without(key) : byKey.with(key, remaining));
    }

    @Override
    public BindingTargetSet precomputedTargets(String routingKey) {
        BindingTargetSet targets = byKey.get(routingKey);
        return targets == null ? BindingTargetSet.NONE : targets;
    }

    @Override
    public void route(
            String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector) {
        collector.addAll(precomputedTargets(routingKey));
    }
}
