package io.mainstay.head.http.messaging;

/// The result of publishing a message.
record PublishedJson(int queues) {}
