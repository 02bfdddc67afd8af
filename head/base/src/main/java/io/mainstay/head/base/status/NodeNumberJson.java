package io.mainstay.head.base.status;

/// The node that a request applied to.
public record NodeNumberJson(int node) {}
