/// The replicated state of users, built from the raft log. Start with [AccessMachine].
@NullMarked
package io.mainstay.access.state;

import org.jspecify.annotations.NullMarked;
