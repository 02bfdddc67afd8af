package io.mainstay.head.http.transactions;

/// An action of an operator on a transaction.
record OperatorActionJson(long atMs, String user, String what, String reason) {}
