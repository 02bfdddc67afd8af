package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// What the log of `meta` says about the members of the cluster. A kind keeps its number and bytes for ever.
public sealed interface MemberCommand {

    /// The [FormatLevel] of most kinds, see [#level].
    int LEVEL = FormatLevel.CLUSTERS;

    /// One more node may join.
    ///
    /// @param token its hash: who reads the log cannot join with it
    /// @param endMs in the group's time
    record Invite(String token, long endMs) implements MemberCommand {}

    /// A node joins with an invitation, which is used up. The same data directory gets the same answer with it again.
    record Join(String token, ClusterMember member) implements MemberCommand {}

    /// A member starts: it may have other addresses, or another release. The first member of a cluster comes in like this, too.
    record Started(ClusterMember member) implements MemberCommand {}

    /// A node is a member no more.
    record Leave(int node) implements MemberCommand {}

    /// What proves who belongs to the cluster, made once, by whoever invites first.
    ///
    /// @param secret as [ClusterMembers#authority] gives it back
    record InitCa(byte[] secret) implements MemberCommand {}

    /// The authority is another one, or is about to be.
    ///
    /// @param certifying what certifies the nodes from here on
    /// @param other whose certificates are good, too: the next one, then the one before; null when that is over
    record RotateCa(byte[] certifying, byte @Nullable [] other) implements MemberCommand {}

    /// The [FormatLevel] of a command.
    static int level(MemberCommand command) {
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
        };
    }

    /// The kind (one byte), then its fields.
    static ByteBuffer encode(MemberCommand command) {
        FieldWriter out = new FieldWriter(256).number(kind(command));
        switch (command) {
            case Invite(String token, long endMs) -> out.text(token).number(endMs);
            case Join(String token, ClusterMember member) -> member.write(out.text(token));
            case Started(ClusterMember member) -> member.write(out);
            case Leave(int node) -> out.number(node);
            case InitCa(byte[] secret) -> out.bytes(secret);
            case RotateCa(byte[] certifying, byte[] other) ->
                    out.bytes(certifying).bytesOrNull(other);
        }
        return out.finish();
    }

    /// A failed check if the bytes are no command.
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
            default -> throw new Check.InvariantViolation("unknown member command " + kind);
        };
    }
}
