package io.mainstay.rocketmq.broker;

import io.mainstay.common.codec.Encoded;

/// Identifies a group. Producer groups and consumer groups have separate names.
@Encoded
record GroupKey(String namespace, String name, boolean ofProducers) {}
