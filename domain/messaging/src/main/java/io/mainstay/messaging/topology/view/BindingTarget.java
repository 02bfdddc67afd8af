package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.QueueView;

/// Where a binding leads.
public sealed interface BindingTarget {

    /// Equal for what is the same destination.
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
