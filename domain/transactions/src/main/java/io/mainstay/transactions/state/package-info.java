/// What the log makes of transactions. Pure: no clock, no I/O, no chance. Start with
/// [TransactionMachine]; [TransactionTransition] has the rules.
@NullMarked
package io.mainstay.transactions.state;

import org.jspecify.annotations.NullMarked;
