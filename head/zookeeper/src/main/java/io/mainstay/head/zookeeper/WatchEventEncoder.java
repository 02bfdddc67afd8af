package io.mainstay.head.zookeeper;

import io.mainstay.coordination.watch.WatchEvent;
import io.netty.buffer.ByteBuf;

/// Encodes watch notifications as frames.
final class WatchEventEncoder {

    private static final int EVENT_XID = -1;

    /// ZooKeeper's `SyncConnected`, the only state that a server sends in an event.
    private static final int SYNC_CONNECTED = 3;

    private WatchEventEncoder() {}

    static ByteBuf encode(WatchEvent event, ZooKeeperReplyEncoder replies) {
        int type =
                switch (event.kind()) {
                    case CREATED -> 1;
                    case DELETED -> 2;
                    case DATA_CHANGED -> 3;
                    case CHILDREN_CHANGED -> 4;
                };
        return replies.success(
                EVENT_XID,
                event.zxid(),
                out -> out.writeInt(type).writeInt(SYNC_CONNECTED).writeString(event.path()));
    }
}
