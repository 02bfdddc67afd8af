package io.mainstay.head.base.traffic;

import io.mainstay.common.codec.Encoded;

/// The traffic of one flow on one node.
@Encoded
public record FlowReport(FlowKey key, CountAndRate count, CountAndRate errors) {}
