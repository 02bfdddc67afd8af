/// What is due when, for any state machine: sessions that end, messages that wait, transactions
/// that time out, jobs. Start with [Timers].
///
/// Time is the group's: a machine judges by the time of the command that it applies, and whoever
/// leads asks the log for it when something is due ([TimerTrigger]).
@NullMarked
package io.mainstay.kernel.timer;

import org.jspecify.annotations.NullMarked;
