package io.mainstay.head.http.messaging;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Messages of a queue.
record MessagesJson(List<QueuedMessageJson> items, @Nullable Integer looked) {}
