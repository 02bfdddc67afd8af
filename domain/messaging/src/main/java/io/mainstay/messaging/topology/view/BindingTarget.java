package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.rules.BindingFilter;

import java.util.List;

/// The resolved destination of a binding: a queue or an exchange.
public sealed interface BindingTarget {

    /// Returns a key that is equal for targets with the same destination.
    Object key();

    record ToQueue(QueueView queue) implements BindingTarget {
        @Override
        public Object key() {
            return queue.id();
        }
    }

    record ToExchange(String name) implements BindingTarget {
        @Override
        public Object key() {
            return name;
        }
    }

    /// A destination that receives only the messages that pass the binding's filter.
    record Filtered(BindingTarget destination, FieldTable arguments, BindingFilter filter)
            implements BindingTarget {
        @Override
        public Object key() {
            return List.of(destination.key(), arguments);
        }
    }

    /// Adds the filter in a binding's arguments, if they have one.
    default BindingTarget filteredBy(FieldTable arguments) {
        BindingFilter filter = BindingFilter.of(arguments);
        return filter == null ? this : new Filtered(this, arguments, filter);
    }
}
