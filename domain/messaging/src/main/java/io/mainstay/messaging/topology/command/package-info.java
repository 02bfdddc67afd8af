/// The commands that record topology changes in the log of `meta`. Start with [TopologyCommand];
/// [TopologyCommandCodec] encodes them.
@NullMarked
package io.mainstay.messaging.topology.command;

import org.jspecify.annotations.NullMarked;
