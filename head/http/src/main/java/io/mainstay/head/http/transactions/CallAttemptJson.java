package io.mainstay.head.http.transactions;

/// A call that failed or had no result.
record CallAttemptJson(String branch, String op, int attempt, long atMs, String problem) {}
