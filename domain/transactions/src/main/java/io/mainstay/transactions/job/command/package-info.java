/// The commands that change scheduled jobs. Start with [ScheduledJobCommand].
@NullMarked
package io.mainstay.transactions.job.command;

import org.jspecify.annotations.NullMarked;
