package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.netty.buffer.ByteBuf;

/// The first record of a client.
///
/// @param lastZxidSeen the last change that it knows: who shows it something older would turn back
///     its time
/// @param timeoutMs that it wants
/// @param session 0: a new one
/// @param hasReadOnlyField whether its record has that field; the answer has it then, too
/// @param canBeReadOnly whether it can live with a node that takes no changes
record ZooKeeperConnectRequest(
        long lastZxidSeen,
        int timeoutMs,
        long session,
        byte[] password,
        boolean hasReadOnlyField,
        boolean canBeReadOnly) {

    private static final int PASSWORD_BYTES = 16;

    static ZooKeeperConnectRequest decode(ByteBuf frame) throws MalformedRecordException {
        JuteReader in = new JuteReader(frame);
        in.readInt();
        long lastZxidSeen = in.readLong();
        int timeoutMs = in.readInt();
        long session = in.readLong();
        byte[] password = in.readBuffer();
        boolean hasReadOnlyField = in.hasMore();
        return new ZooKeeperConnectRequest(
                lastZxidSeen,
                timeoutMs,
                session,
                password == null ? new byte[0] : password,
                hasReadOnlyField,
                hasReadOnlyField && in.readBool());
    }

    /// @param readOnly whether the node takes no changes
    ByteBuf encodeResponse(SessionOutcome.Open open, boolean readOnly, ZooKeeperReplyEncoder replies) {
        return encodeResponse(open.timeoutMs(), open.session(), open.password(), readOnly, replies);
    }

    /// The session is over; the client makes a new one.
    ByteBuf encodeExpired(ZooKeeperReplyEncoder replies) {
        return encodeResponse(0, 0, new byte[PASSWORD_BYTES], false, replies);
    }

    private ByteBuf encodeResponse(
            int grantedMs, long id, byte[] secret, boolean readOnly, ZooKeeperReplyEncoder replies) {
        return replies.frame(
                out -> {
                    out.writeInt(0).writeInt(grantedMs).writeLong(id).writeBuffer(secret);
                    if (hasReadOnlyField) {
                        out.writeBool(readOnly);
                    }
                });
    }
}
