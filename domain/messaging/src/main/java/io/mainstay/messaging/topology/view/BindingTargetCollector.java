package io.mainstay.messaging.topology.view;

/// Takes what a message reaches.
interface BindingTargetCollector {

    void add(BindingTarget target);

    void addAll(BindingTargetSet targets);
}
