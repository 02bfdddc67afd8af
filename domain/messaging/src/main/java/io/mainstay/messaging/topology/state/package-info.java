/// The replicated state machine of the topology. Start with [TopologyMachine].
@NullMarked
package io.mainstay.messaging.topology.state;

import org.jspecify.annotations.NullMarked;
