package io.mainstay.messaging.topology.view;

/// Collects the binding targets that a message matches.
interface BindingTargetCollector {

    void add(BindingTarget target);

    void addAll(BindingTargetSet targets);
}
