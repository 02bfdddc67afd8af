package io.mainstay.head.http.transactions;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One page of transactions.
///
/// @param next the value of `after` for the next page. Present if there may be more
record TransactionsJson(List<TransactionRowJson> items, @Nullable String next) {}
