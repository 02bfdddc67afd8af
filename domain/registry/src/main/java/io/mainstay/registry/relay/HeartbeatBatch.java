package io.mainstay.registry.relay;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.LeaseCounts;

import java.util.List;

/// The message that a voter and any other node exchange every 100 ms: the client heartbeats for raft groups that
/// the receiver leads, and the sender's own lease status.
///
/// @param sentNanos send time, by the sender's monotonic clock
/// @param complete whether the sender has no more heartbeats queued; if so, an instance that is not
///     listed sent none
/// @param stalledMs how long the sender stalled, and received no heartbeats, since its last batch
/// @param counts counts over the leases that the sender leads
/// @param suspended the scopes in which the sender has suspended evictions, including the global
///     one; at most 100
/// @param heartbeats the last heartbeat of each instance since the last batch
/// @param sessionEnds sessions that ended after these heartbeats
/// @param hosts the hosts of the instances that the sender leads, while evictions are suspended on
///     any node; at most 1,000
public record HeartbeatBatch(
        long sentNanos,
        boolean complete,
        long stalledMs,
        LeaseCounts counts,
        List<Scope> suspended,
        List<Heartbeat> heartbeats,
        List<SessionEnd> sessionEnds,
        List<Host> hosts) {

    /// A [io.mainstay.registry.lease.HostLiveness] whose times are ages at the batch's send time,
    /// rounded down.
    ///
    /// @param missedAgeMs -1 if no instance on the host is late
    public record Host(
            String name, int missing, long missedAgeMs, boolean late, long heartbeatAgeMs) {}

    /// @param ageMs how long before the batch the heartbeat arrived
    /// @param address its source address, as in [io.mainstay.registry.api.ClientOrigin]
    /// @param session the session id of a streaming client, or empty
    /// @param isRegistration whether the instance has only registered at the sender, and has sent no
    ///     heartbeat yet
    public record Heartbeat(
            InstanceKey key, long ageMs, String address, String session, boolean isRegistration) {

        public Heartbeat(InstanceKey key, long ageMs, String address, String session) {
            this(key, ageMs, address, session, false);
        }

        Heartbeat asRegistration() {
            return new Heartbeat(key, ageMs, address, session, true);
        }
    }

    /// An instance whose session ended.
    ///
    /// @param registration raft offset of the registration to evict; a newer registration is kept
    public record SessionEnd(InstanceKey key, long registration, String session) {}
}
