package io.mainstay.head.zookeeper;

import io.mainstay.head.zookeeper.wire.JuteWriter;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.util.function.Consumer;

/// Encodes response frames: length (4), xid (4), zxid (8), error (4), record.
final class ZooKeeperReplyEncoder {

    private static final int INITIAL_BUFFER_BYTES = 256;

    /// A placeholder zxid for a response that contains no tree state. At send time it is replaced
    /// with the newest zxid that no later response will fall below.
    static final long ZXID_AT_SEND_TIME = Long.MIN_VALUE;

    private final ByteBufAllocator allocator;

    ZooKeeperReplyEncoder(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /// Encodes a response without a record.
    ///
    /// @param error 0 for success
    ByteBuf headerOnly(int xid, long zxid, int error) {
        return encode(xid, zxid, error, out -> {});
    }

    ByteBuf success(int xid, long zxid, Consumer<JuteWriter> record) {
        return encode(xid, zxid, 0, record);
    }

    ByteBuf encode(int xid, long zxid, int error, Consumer<JuteWriter> record) {
        return frame(
                out -> {
                    out.writeInt(xid).writeLong(zxid).writeInt(error);
                    record.accept(out);
                });
    }

    /// Returns the zxid in a response's header.
    static long zxid(ByteBuf response) {
        return response.getLong(response.readerIndex() + 2 * Integer.BYTES);
    }

    /// Whether a response has an error other than those that recipes expect in normal use.
    static boolean isFailure(ByteBuf response) {
        int error = response.getInt(response.readerIndex() + 2 * Integer.BYTES + Long.BYTES);
        return error != 0
                && error != ZooKeeperErrorCode.NO_NODE
                && error != ZooKeeperErrorCode.NODE_EXISTS
                && error != ZooKeeperErrorCode.NO_WATCHER;
    }

    static void setZxid(ByteBuf response, long zxid) {
        response.setLong(response.readerIndex() + 2 * Integer.BYTES, zxid);
    }

    /// Encodes a frame without a reply header.
    ByteBuf frame(Consumer<JuteWriter> record) {
        ByteBuf out = allocator.buffer(INITIAL_BUFFER_BYTES).writeInt(0);
        record.accept(new JuteWriter(out));
        return out.setInt(0, out.readableBytes() - Integer.BYTES);
    }
}
