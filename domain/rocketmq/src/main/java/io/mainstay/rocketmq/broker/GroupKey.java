package io.mainstay.rocketmq.broker;

/// Identifies a group. Producer groups and consumer groups have separate names.
record GroupKey(String namespace, String name, boolean ofProducers) {}
