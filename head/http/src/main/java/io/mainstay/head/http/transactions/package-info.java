/// Admin API routes for distributed transactions and scheduled jobs. Start with
/// [TransactionRoutes].
@NullMarked
package io.mainstay.head.http.transactions;

import org.jspecify.annotations.NullMarked;
