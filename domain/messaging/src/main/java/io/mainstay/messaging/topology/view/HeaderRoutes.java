package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/// Routes for a headers exchange: a binding matches if its arguments match the message's headers.
/// Every binding is evaluated for every message.
final class HeaderRoutes implements ExchangeRoutes {

    static final HeaderRoutes NONE = new HeaderRoutes(PersistentMap.empty());

    private final PersistentMap<BindingView, CompiledBinding> byBinding;

    // Built lazily by any reader, always with the same content, as in [BindingTargetSet].
    private @Nullable List<CompiledBinding> cachedBindings;

    private HeaderRoutes(PersistentMap<BindingView, CompiledBinding> byBinding) {
        this.byBinding = byBinding;
    }

    @Override
    public HeaderRoutes with(BindingView binding, long number, BindingTarget target) {
        CompiledBinding compiled =
                new CompiledBinding(HeaderBindingMatcher.of(binding.arguments()), target);
        return new HeaderRoutes(byBinding.with(binding, compiled));
    }

    @Override
    public HeaderRoutes without(BindingView binding, BindingTarget target) {
        return new HeaderRoutes(byBinding.without(binding));
    }

    @Override
    public void route(
            String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector) {
        List<CompiledBinding> compiled = cachedBindings;
        if (compiled == null) {
            compiled = List.copyOf(byBinding.values());
            cachedBindings = compiled;
        }
        if (!compiled.isEmpty()) {
            FieldTable table = headers.get();
            for (CompiledBinding each : compiled) {
                if (each.matcher.matches(table)) {
                    collector.add(each.target);
                }
            }
        }
    }

    private record CompiledBinding(HeaderBindingMatcher matcher, BindingTarget target) {}
}
