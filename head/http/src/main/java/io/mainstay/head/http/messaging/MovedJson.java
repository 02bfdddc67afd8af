package io.mainstay.head.http.messaging;

/// The result of moving messages.
record MovedJson(long moved, long skipped, long ready, String stopped) {}
