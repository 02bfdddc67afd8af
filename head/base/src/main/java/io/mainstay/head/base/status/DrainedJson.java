package io.mainstay.head.base.status;

/// A node after it was drained or undrained.
public record DrainedJson(int node, String name, boolean drained) {}
