/// Implements the transaction API for heads, and makes the branch calls on the leader. Start with
/// [TransactionService].
@NullMarked
package io.mainstay.transactions.service;

import org.jspecify.annotations.NullMarked;
