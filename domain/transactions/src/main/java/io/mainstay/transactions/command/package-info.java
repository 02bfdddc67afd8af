/// The commands of the transaction state machine, and their encoding. Start with
/// [GlobalTransactionCommand].
@NullMarked
package io.mainstay.transactions.command;

import org.jspecify.annotations.NullMarked;
