package io.mainstay.registry.relay;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.LeaseCounts;

import java.util.List;

/// What one node tells another of leases, every tenth of a second: the beats of its clients for
/// which the other one is the judge, and what it judged itself.
///
/// @param sentNanos when, by the monotonic clock of the node that speaks
/// @param complete whether there are no more beats than these; who is not among them did not beat
/// @param stalledMs time in which the node stood still and heard nobody, since its last word
/// @param counts of the leases that it leads
/// @param suspended where it holds evictions, the rule over all included; a hundred at most
/// @param heartbeats the last one of each instance since the last word
/// @param sessionEnds of sessions, after these beats
/// @param hosts whose instances it leads, while evictions are held anywhere; a thousand at most
public record HeartbeatBatch(
        long sentNanos,
        boolean complete,
        long stalledMs,
        LeaseCounts counts,
        List<Scope> suspended,
        List<Heartbeat> heartbeats,
        List<SessionEnd> sessionEnds,
        List<Host> hosts) {

    /// A [io.mainstay.registry.lease.HostLiveness] with times before the word was sent, rounded
    /// down.
    ///
    /// @param missedAgeMs -1 if nobody on it is late
    public record Host(String name, int missing, long missedAgeMs, boolean late, long heartbeatAgeMs) {}

    /// @param ageMs how long before the word it came
    /// @param address where it came from, as in [io.mainstay.registry.api.ClientOrigin]
    /// @param session of a streaming client, or empty
    public record Heartbeat(InstanceKey key, long ageMs, String address, String session) {}

    /// An instance whose session ended.
    ///
    /// @param registration offset of the one that is meant; a newer one stays
    public record SessionEnd(InstanceKey key, long registration, String session) {}
}
