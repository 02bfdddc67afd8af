/// Deterministic timers for state machines: session expiry, delayed messages, transaction timeouts
/// and jobs. Start with [Timers].
///
/// Timers use the raft group's time. A state machine takes the time from the command that it
/// applies, and the leader proposes a command when a timer is due ([TimerTrigger]).
@NullMarked
package io.mainstay.kernel.timer;

import org.jspecify.annotations.NullMarked;
