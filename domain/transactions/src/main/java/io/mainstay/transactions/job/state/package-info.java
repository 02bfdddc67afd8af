/// The replicated table of scheduled jobs. Start with [ScheduledJobMachine].
@NullMarked
package io.mainstay.transactions.job.state;

import org.jspecify.annotations.NullMarked;
