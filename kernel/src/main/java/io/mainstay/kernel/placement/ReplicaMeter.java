package io.mainstay.kernel.placement;

import io.mainstay.kernel.group.RaftGroup;

import java.util.List;

/// Measures the write rate of a local replica, and the bytes that it copies before it votes. One
/// thread at a time samples, and any thread reads.
final class ReplicaMeter {

    /// The time constant of the exponential moving average.
    private static final double AVERAGE_SECONDS = 10;

    private final RaftGroup replica;
    private long sampledAt;
    private long receivedBytes;
    private boolean hasVoted;
    private long revision = -1;
    private int leader = -1;
    private List<Integer> voters = List.of();
    private volatile double bytesPerSecond;

    ReplicaMeter(RaftGroup replica, long nowNanos) {
        this.replica = replica;
        this.sampledAt = nowNanos;
        this.hasVoted = isVoter();
        this.receivedBytes = hasVoted ? report().receivedBytes() : 0;
    }

    /// Returns the bytes that a new data replica has copied since the previous sample. They are no
    /// client load, so the write rate excludes them.
    long sample(long nowNanos) {
        double seconds = (nowNanos - sampledAt) / 1e9;
        if (seconds <= 0) {
            return 0;
        }
        long received = report().receivedBytes();
        // A rebuild resets the count.
        long added = Math.max(0, received - receivedBytes);
        sampledAt = nowNanos;
        receivedBytes = received;
        if (!hasVoted && replica.info().isPlaced()) {
            hasVoted = isVoter();
            return added;
        }
        double previous = bytesPerSecond;
        bytesPerSecond =
                previous + (added / seconds - previous) * Math.min(1, seconds / AVERAGE_SECONDS);
        return 0;
    }

    /// Whether anything may have changed since the previous call.
    boolean pollActivity() {
        long before = revision;
        revision = replica.revision();
        return revision < 0 || revision != before;
    }

    /// Whether the leader or the voters have changed since the previous call.
    boolean pollMembershipChange() {
        ReplicaReport current = report();
        boolean hasChanged = current.leader() != leader || !current.voters().equals(voters);
        leader = current.leader();
        voters = current.voters();
        return hasChanged;
    }

    private boolean isVoter() {
        RaftGroup.Role role = replica.status().role();
        return role == RaftGroup.Role.LEADER || role == RaftGroup.Role.FOLLOWER;
    }

    ReplicaReport report() {
        return ReplicaReport.of(replica, Math.round(bytesPerSecond));
    }

    boolean isFenced() {
        return replica.status().role() == RaftGroup.Role.FENCED;
    }

    int lastTermWithoutLeader() {
        return HostReport.lastTermWithoutLeader(replica);
    }
}
