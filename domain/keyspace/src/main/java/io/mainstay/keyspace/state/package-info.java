/// The keyspace's state machine, with expiry and eviction. Start at
/// [io.mainstay.keyspace.state.KeyspaceMachine].
@NullMarked
package io.mainstay.keyspace.state;

import org.jspecify.annotations.NullMarked;
