/// `mainstay transaction`: inspects and repairs distributed transactions. Start with
/// [TransactionCli].
@NullMarked
package io.mainstay.cli.transactions;

import org.jspecify.annotations.NullMarked;
