/// Heartbeat forwarding between the nodes of a cluster. Each node receives the heartbeats of its
/// own clients, and the leader of a service's raft group decides on evictions. Start with
/// [HeartbeatBatch].
@NullMarked
package io.mainstay.registry.relay;

import org.jspecify.annotations.NullMarked;
