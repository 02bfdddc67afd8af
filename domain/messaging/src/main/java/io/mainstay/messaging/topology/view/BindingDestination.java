package io.mainstay.messaging.topology.view;

/// The name of the queue or exchange that bindings lead to.
public record BindingDestination(String name, boolean toExchange) {}
