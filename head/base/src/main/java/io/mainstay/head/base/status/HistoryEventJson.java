package io.mainstay.head.base.status;

/// An event in a node's history.
public record HistoryEventJson(long atMs, String kind, String text) {}
