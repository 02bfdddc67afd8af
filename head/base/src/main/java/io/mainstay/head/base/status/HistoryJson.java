package io.mainstay.head.base.status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// The recorded metrics and events of a node.
public record HistoryJson(
        long nowMs,
        long stepMs,
        List<Long> atMs,
        Map<String, List<@Nullable Number>> series,
        List<HistoryEventJson> events) {}
