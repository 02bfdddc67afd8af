package io.mainstay.kv.command;

/// The memory limits of all stores together. Commands carry them, so that all replicas decide alike.
public record KvLimits(long liveBytes, long historyBytes) {}
