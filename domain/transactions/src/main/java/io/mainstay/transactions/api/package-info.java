/// Transactions across services, as heads and other domains see them. Start with
/// [GlobalTransactionCoordinator].
@NullMarked
package io.mainstay.transactions.api;

import org.jspecify.annotations.NullMarked;
