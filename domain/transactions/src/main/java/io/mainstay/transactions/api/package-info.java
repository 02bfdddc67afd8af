/// The API of distributed transactions, for heads and other domains. Start with
/// [GlobalTransactionCoordinator].
@NullMarked
package io.mainstay.transactions.api;

import org.jspecify.annotations.NullMarked;
