package io.mainstay.head.base.status;

/// A node that was removed.
public record RemovedNodeJson(int node, String name, boolean pending) {}
