/// The command that stores the discrepancies found in a service's reconciliation report. Start with
/// [DiscrepancyCommand].
@NullMarked
package io.mainstay.transactions.finding.command;

import org.jspecify.annotations.NullMarked;
