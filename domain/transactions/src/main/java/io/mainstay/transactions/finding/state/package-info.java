/// The replicated table of discrepancies between services and the transaction log. Start with
/// [DiscrepancyMachine].
@NullMarked
package io.mainstay.transactions.finding.state;

import org.jspecify.annotations.NullMarked;
