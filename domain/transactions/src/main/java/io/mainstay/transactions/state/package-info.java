/// The transaction state machine. Deterministic: no clock, I/O or randomness. Start with
/// [TransactionMachine]; [TransactionTransition] has the rules.
@NullMarked
package io.mainstay.transactions.state;

import org.jspecify.annotations.NullMarked;
