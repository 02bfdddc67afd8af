/// Ordered streams of frames between nodes, for sessions whose keys are on another node. A frame
/// arrives at most once, and without gaps. Start at [io.mainstay.keyspace.relay.SessionRelay].
@NullMarked
package io.mainstay.keyspace.relay;

import org.jspecify.annotations.NullMarked;
