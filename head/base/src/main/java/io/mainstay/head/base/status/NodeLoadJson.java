package io.mainstay.head.base.status;

/// A node's share of the load, before and after a rebalance.
public record NodeLoadJson(int node, String name, long percentBefore, long percentAfter) {}
