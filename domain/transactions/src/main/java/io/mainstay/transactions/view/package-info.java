/// The published transaction state, readable from any thread. Start with [GlobalTransactionView].
@NullMarked
package io.mainstay.transactions.view;

import org.jspecify.annotations.NullMarked;
