/// The registry's state machine, which applies commands to the services of one raft group. Start
/// with [RegistryMachine].
@NullMarked
package io.mainstay.registry.state;

import org.jspecify.annotations.NullMarked;
