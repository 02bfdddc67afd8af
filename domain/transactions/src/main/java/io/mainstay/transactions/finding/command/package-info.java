/// What services' reports have brought to light, on its way to the log. Start with
/// [DiscrepancyCommand].
@NullMarked
package io.mainstay.transactions.finding.command;

import org.jspecify.annotations.NullMarked;
