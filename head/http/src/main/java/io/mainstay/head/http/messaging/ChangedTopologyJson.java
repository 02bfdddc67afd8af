package io.mainstay.head.http.messaging;

/// The result of a change.
record ChangedTopologyJson(boolean changed) {}
