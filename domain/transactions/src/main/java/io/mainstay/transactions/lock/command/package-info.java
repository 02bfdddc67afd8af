/// The commands that acquire and release row locks. Start with [RowLockCommand].
@NullMarked
package io.mainstay.transactions.lock.command;

import org.jspecify.annotations.NullMarked;
