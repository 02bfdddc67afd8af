/// What goes to the log about rows. Start with [RowLockCommand].
@NullMarked
package io.mainstay.transactions.lock.command;

import org.jspecify.annotations.NullMarked;
