package io.mainstay.kernel.cluster;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A cluster membership command in the log of the metadata raft group `meta`. The number and
/// encoding of a command type never change.
@Encoded
@Since(MemberCommand.LEVEL)
public sealed interface MemberCommand {

    /// The [FormatLevel] of the first of these commands.
    int LEVEL = FormatLevel.CLUSTERS;

    FieldCodec<MemberCommand> CODEC = FieldCodec.of(MemberCommand.class);

    /// Allows one more node to join.
    ///
    /// @param token the hash of the token, so that reading the log is not enough to join
    /// @param endMs the expiry, in the raft group's time
    @Tag(1)
    record Invite(String token, long endMs) implements MemberCommand {}

    /// Adds a node and uses up its invitation. Repeating it for the same data directory gives the
    /// same result.
    @Tag(2)
    record Join(String token, ClusterMember member) implements MemberCommand {}

    /// Updates a member, whose addresses or release may have changed with a restart. Also adds the
    /// first member of a cluster.
    @Tag(3)
    record Started(ClusterMember member) implements MemberCommand {}

    /// Like [Started], but only if the stored member equals `expected`. Otherwise an update that was
    /// built from an older view would undo a concurrent one.
    @Tag(8)
    @Since(FormatLevel.V0_4)
    record UpdateIf(ClusterMember expected, ClusterMember member) implements MemberCommand {}

    /// Removes a node from the cluster.
    @Tag(4)
    record Leave(int node) implements MemberCommand {}

    /// Like [Leave], but rejected if a data group would lose its majority. The check is part of the
    /// command because replicas keep moving after a removal was planned.
    @Tag(7)
    @Since(FormatLevel.V0_3)
    record LeaveIfRedundant(int node) implements MemberCommand {}

    /// Sets the cluster CA. The first node to issue an invitation creates it, once.
    ///
    /// @param secret the encoded CA, as [ClusterMembers#authority] returns it
    @Tag(5)
    record InitCa(byte[] secret) implements MemberCommand {}

    /// Records one step of a CA rotation.
    ///
    /// @param certifying the CA that issues node certificates from now on
    /// @param other a second trusted CA: first the next one, then the previous one; null once the
    ///     rotation is complete
    @Tag(6)
    @Since(FormatLevel.AUTHORITIES)
    record RotateCa(byte[] certifying, byte @Nullable [] other) implements MemberCommand {}

    /// Replaces all members and invitations, for a restore in parts.
    @Tag(9)
    @Since(FormatLevel.V0_4)
    record ResetMembers(List<ClusterMember> members) implements MemberCommand {}

    /// Like [Join], for a node that replaces the [placeholder][PendingParts] of its part.
    @Tag(10)
    @Since(FormatLevel.V0_4)
    record JoinAsPart(Join join, RestorePart part) implements MemberCommand {}

    static MemberCommand join(String token, ClusterMember member, @Nullable RestorePart part) {
        Join join = new Join(token, member);
        return part == null ? join : new JoinAsPart(join, part);
    }

    static MemberCommand leave(int node, boolean onlyIfRedundant) {
        return onlyIfRedundant ? new LeaveIfRedundant(node) : new Leave(node);
    }
}
