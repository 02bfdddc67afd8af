package io.mainstay.messaging.topology.view;

import io.mainstay.common.Check;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;

/// An exchange with the bindings that leave it. Immutable.
///
/// @param bindings with their numbers, which grow in the order of declaration
public record RoutedExchange(
        ExchangeView view, ExchangeRoutes routes, PersistentMap<BindingView, Long> bindings) {

    public static RoutedExchange of(ExchangeView view) {
        return new RoutedExchange(view, ExchangeRoutes.of(view), PersistentMap.empty());
    }

    /// The same exchange with other properties that do not change how its bindings are chosen.
    public RoutedExchange withView(ExchangeView newView) {
        return new RoutedExchange(newView, routes, bindings);
    }

    public RoutedExchange with(BindingView binding, long number, BindingTarget target) {
        return new RoutedExchange(
                view, routes.with(binding, number, target), bindings.with(binding, number));
    }

    public RoutedExchange without(BindingView binding, BindingTarget target) {
        return new RoutedExchange(view, routes.without(binding, target), bindings.without(binding));
    }

    /// The same bindings where one leads to another moment of the same queue.
    public RoutedExchange retargeted(BindingView binding, BindingTarget before, BindingTarget after) {
        long number = Check.present(bindings.get(binding), "Binding %s does not exist", binding);
        return new RoutedExchange(
                view, routes.without(binding, before).with(binding, number, after), bindings);
    }
}
