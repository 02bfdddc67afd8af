/// Jobs as the log made them. Start with [ScheduledJobMachine].
@NullMarked
package io.mainstay.transactions.job.state;

import org.jspecify.annotations.NullMarked;
