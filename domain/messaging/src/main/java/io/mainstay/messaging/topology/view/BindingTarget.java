package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.QueueView;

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
}
