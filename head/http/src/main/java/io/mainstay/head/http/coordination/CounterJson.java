package io.mainstay.head.http.coordination;

/// A counter.
record CounterJson(String name, long value) {}
