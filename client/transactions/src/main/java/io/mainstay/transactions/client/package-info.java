/// Client for distributed transactions across services. Begin a transaction with
/// [TransactionClient], and implement its branches with [Barrier]. Depends only on the JDK.
@NullMarked
package io.mainstay.transactions.client;

import org.jspecify.annotations.NullMarked;
