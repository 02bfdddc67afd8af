/// The replicated state of pop consumption, with its commands and formats. Start at `PopMachine`.
@NullMarked
package io.mainstay.rocketmq.pop.state;

import org.jspecify.annotations.NullMarked;
