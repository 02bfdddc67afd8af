package io.mainstay.head.zookeeper;

import io.mainstay.head.zookeeper.wire.JuteWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.util.function.Consumer;

/// Makes frames of answers: length (4), xid (4), zxid (8), error (4), record.
final class ZooKeeperReplyEncoder {

    private static final int INITIAL_BUFFER_BYTES = 256;

    /// In the place of the zxid of an answer that shows nothing of the tree: the newest that no later answer goes behind.
    static final long ZXID_AT_SEND_TIME = Long.MIN_VALUE;

    private final ByteBufAllocator allocator;

    ZooKeeperReplyEncoder(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /// An answer without a record.
    ///
    /// @param error 0: all is well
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

    /// The zxid in the header of an answer.
    static long zxid(ByteBuf response) {
        return response.getLong(response.readerIndex() + 2 * Integer.BYTES);
    }

    static void setZxid(ByteBuf response, long zxid) {
        response.setLong(response.readerIndex() + 2 * Integer.BYTES, zxid);
    }

    /// A frame without the header of an answer.
    ByteBuf frame(Consumer<JuteWriter> record) {
        ByteBuf out = allocator.buffer(INITIAL_BUFFER_BYTES).writeInt(0);
        record.accept(new JuteWriter(out));
        return out.setInt(0, out.readableBytes() - Integer.BYTES);
    }
}
