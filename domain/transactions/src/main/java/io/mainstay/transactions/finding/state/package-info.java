/// Where services do not agree with the log. Start with [DiscrepancyMachine].
@NullMarked
package io.mainstay.transactions.finding.state;

import org.jspecify.annotations.NullMarked;
