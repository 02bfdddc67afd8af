package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.message.FieldTable;

import java.util.function.Supplier;

/// Routes for a fanout exchange: every binding matches every message.
record FanoutRoutes(BindingTargetSet all) implements ExchangeRoutes {

    static final FanoutRoutes NONE = new FanoutRoutes(BindingTargetSet.NONE);

    @Override
    public FanoutRoutes with(BindingView binding, long number, BindingTarget target) {
        return new FanoutRoutes(all.with(target));
    }

    @Override
    public FanoutRoutes without(BindingView binding, BindingTarget target) {
        return new FanoutRoutes(all.without(target));
    }

    @Override
    public BindingTargetSet precomputedTargets(String routingKey) {
        return all;
    }

    @Override
    public void route(
            String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector) {
        collector.addAll(all);
    }
}
