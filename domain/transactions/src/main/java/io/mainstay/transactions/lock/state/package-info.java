/// Who has which rows, as the log made it. Start with [RowLockMachine].
@NullMarked
package io.mainstay.transactions.lock.state;

import org.jspecify.annotations.NullMarked;
