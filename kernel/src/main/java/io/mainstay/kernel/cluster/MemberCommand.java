package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A cluster membership command in the log of the metadata raft group `meta`. The number and
/// encoding of a command type never change.
public sealed interface MemberCommand {

    /// The [FormatLevel] of most kinds, see [#level].
    int LEVEL = FormatLevel.CLUSTERS;

    /// Allows one more node to join.
    ///
    /// @param token the hash of the token, so that reading the log is not enough to join
    /// @param endMs the expiry, in the raft group's time
    record Invite(String token, long endMs) implements MemberCommand {}

    /// Adds a node and uses up its invitation. Repeating it for the same data directory gives the
    /// same result.
    record Join(String token, ClusterMember member) implements MemberCommand {}

    /// Updates a member, whose addresses or release may have changed with a restart. Also adds the
    /// first member of a cluster.
    record Started(ClusterMember member) implements MemberCommand {}

    /// Removes a node from the cluster.
    record Leave(int node) implements MemberCommand {}

    /// Like [Leave], but rejected if a data group would lose its majority. The check is part of the
    /// command because replicas keep moving after a removal was planned.
    record LeaveIfRedundant(int node) implements MemberCommand {}

    /// Sets the cluster CA. The first node to issue an invitation creates it, once.
    ///
    /// @param secret the encoded CA, as [ClusterMembers#authority] returns it
    record InitCa(byte[] secret) implements MemberCommand {}

    /// Records one step of a CA rotation.
    ///
    /// @param certifying the CA that issues node certificates from now on
    /// @param other a second trusted CA: first the next one, then the previous one; null once the
    ///     rotation is complete
    record RotateCa(byte[] certifying, byte @Nullable [] other) implements MemberCommand {}

    static MemberCommand leave(int node, boolean onlyIfRedundant) {
        return onlyIfRedundant ? new LeaveIfRedundant(node) : new Leave(node);
    }

    /// Returns the [FormatLevel] of a command.
    static int level(MemberCommand command) {
        if (command instanceof LeaveIfRedundant) {
            return FormatLevel.V0_3;
        }
        return command instanceof RotateCa ? FormatLevel.AUTHORITIES : LEVEL;
    }

    private static int kind(MemberCommand command) {
        return switch (command) {
            case Invite _ -> 1;
            case Join _ -> 2;
            case Started _ -> 3;
            case Leave _ -> 4;
            case InitCa _ -> 5;
            case RotateCa _ -> 6;
            case LeaveIfRedundant _ -> 7;
        };
    }

    /// Encodes the kind (one byte), then the fields.
    static ByteBuffer encode(MemberCommand command) {
        FieldWriter out = new FieldWriter(256).number(kind(command));
        switch (command) {
            case Invite(String token, long endMs) -> out.text(token).number(endMs);
            case Join(String token, ClusterMember member) -> member.write(out.text(token));
            case Started(ClusterMember member) -> member.write(out);
            case Leave(int node) -> out.number(node);
            case LeaveIfRedundant(int node) -> out.number(node);
            case InitCa(byte[] secret) -> out.bytes(secret);
            case RotateCa(byte[] certifying, byte[] other) ->
                    out.bytes(certifying).bytesOrNull(other);
        }
        return out.finish();
    }

    /// Decodes a command. Fails a check if the bytes are not one.
    static MemberCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        FieldReader in = new FieldReader(bytes);
        int kind = (int) in.number();
        return switch (kind) {
            case 1 -> new Invite(in.text(), in.number());
            case 2 -> new Join(in.text(), ClusterMember.read(in));
            case 3 -> new Started(ClusterMember.read(in));
            case 4 -> new Leave((int) in.number());
            case 5 -> new InitCa(in.bytes());
            case 6 -> new RotateCa(in.bytes(), in.bytesOrNull());
            case 7 -> new LeaveIfRedundant((int) in.number());
            default -> throw new Check.InvariantViolation("unknown member command " + kind);
        };
    }
}
