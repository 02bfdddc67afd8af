package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.netty.buffer.ByteBuf;

/// The first record that a client sends, ZooKeeper's `ConnectRequest`. Also encodes the response.
///
/// @param lastZxidSeen the last change that the client has seen; it must never be served an older
///     tree
/// @param timeoutMs the requested session timeout
/// @param session 0 to open a new session
/// @param hasReadOnlyField whether the record has the read-only field; if so, the response has it
///     too
/// @param canBeReadOnly whether the client accepts a node in read-only mode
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

    /// @param readOnly whether the node is in read-only mode
    ByteBuf encodeResponse(
            SessionOutcome.Open open, boolean readOnly, ZooKeeperReplyEncoder replies) {
        return encodeResponse(open.timeoutMs(), open.session(), open.password(), readOnly, replies);
    }

    /// Encodes the response for an expired session, after which the client opens a new one.
    ByteBuf encodeExpired(ZooKeeperReplyEncoder replies) {
        return encodeResponse(0, 0, new byte[PASSWORD_BYTES], false, replies);
    }

    private ByteBuf encodeResponse(
            int grantedMs,
            long id,
            byte[] secret,
            boolean readOnly,
            ZooKeeperReplyEncoder replies) {
        return replies.frame(
                out -> {
                    out.writeInt(0).writeInt(grantedMs).writeLong(id).writeBuffer(secret);
                    if (hasReadOnlyField) {
                        out.writeBool(readOnly);
                    }
                });
    }
}
