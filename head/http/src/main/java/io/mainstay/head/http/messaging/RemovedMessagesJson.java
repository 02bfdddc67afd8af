package io.mainstay.head.http.messaging;

/// The messages that a request removed.
record RemovedMessagesJson(long messages) {}
