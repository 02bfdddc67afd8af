package io.mainstay.head.http.transactions;

/// A transaction or job whose resolution was rejected, or has an unknown result.
record UnresolvedJson(String name, String reason) {}
