package io.mainstay.head.base.traffic;

/// The traffic of one flow on one node.
public record FlowReport(FlowKey key, CountAndRate count, CountAndRate errors) {}
