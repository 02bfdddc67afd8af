/// `mainstay transaction`: transactions across services, seen and mended. Start with
/// [TransactionCli].
@NullMarked
package io.mainstay.cli.transactions;

import org.jspecify.annotations.NullMarked;
