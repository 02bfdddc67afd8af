package io.mainstay.head.base.status;

/// The disk space and load of a node.
public record NodeCapacityJson(
        int node,
        String name,
        boolean copies,
        long freeBytes,
        long journalBytes,
        int busyPercent) {}
