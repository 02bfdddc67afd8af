package io.mainstay.messaging.topology.view;

import io.mainstay.common.Check;
import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;

/// An exchange with its outgoing bindings. Immutable.
///
/// @param bindings the bindings with their numbers, which increase in declaration order
public record RoutedExchange(
        ExchangeView view, ExchangeRoutes routes, PersistentMap<BindingView, Long> bindings) {

    public static RoutedExchange of(ExchangeView view) {
        return new RoutedExchange(view, ExchangeRoutes.of(view), PersistentMap.empty());
    }

    /// Returns a copy with new exchange properties. They must not affect how bindings are matched.
    public RoutedExchange withView(ExchangeView newView) {
        return new RoutedExchange(newView, routes, bindings);
    }

    public RoutedExchange with(BindingView binding, long number, BindingTarget target) {
        return new RoutedExchange(
                view,
                routes.with(binding, number, target.filteredBy(binding.arguments())),
                bindings.with(binding, number));
    }

    public RoutedExchange without(BindingView binding, BindingTarget target) {
        return new RoutedExchange(
                view,
                routes.without(binding, target.filteredBy(binding.arguments())),
                bindings.without(binding));
    }

    /// Returns a copy in which one binding leads to a newer view of the same queue.
    public RoutedExchange retargeted(
            BindingView binding, BindingTarget before, BindingTarget after) {
        long number = Check.present(bindings.get(binding), "Binding %s does not exist", binding);
        return new RoutedExchange(
                view,
                routes.without(binding, before.filteredBy(binding.arguments()))
                        .with(binding, number, after.filteredBy(binding.arguments())),
                bindings);
    }
}
