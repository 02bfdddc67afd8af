package io.mainstay.head.http.router;

/// A durable change.
public record ChangedJson(long revision) {}
