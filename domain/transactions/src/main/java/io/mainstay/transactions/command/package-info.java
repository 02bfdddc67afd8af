/// What goes to the log. Start with [GlobalTransactionCommand].
@NullMarked
package io.mainstay.transactions.command;

import org.jspecify.annotations.NullMarked;
