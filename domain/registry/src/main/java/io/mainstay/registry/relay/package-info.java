/// What the nodes of a cluster tell each other of leases: each node hears its own clients, and the
/// leader of a service's raft group judges. Start with [HeartbeatBatch].
@NullMarked
package io.mainstay.registry.relay;

import org.jspecify.annotations.NullMarked;
