package io.mainstay.head.http.coordination;

/// A reserved time range, from which the caller generates ids.
record IdSpanJson(int worker, long fromMs, long untilMs) {}
