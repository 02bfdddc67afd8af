/// The replicated table of row locks and their owners. Start with [RowLockMachine].
@NullMarked
package io.mainstay.transactions.lock.state;

import org.jspecify.annotations.NullMarked;
