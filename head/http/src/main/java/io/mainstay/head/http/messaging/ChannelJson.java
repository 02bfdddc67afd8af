package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;

/// A channel of a connection.
record ChannelJson(
        String connection,
        int number,
        String name,
        String user,
        String vhost,
        String state,
        boolean confirm,
        boolean transactional,
        int prefetch,
        int globalPrefetch,
        long unacked,
        long unconfirmed,
        long published,
        long delivered,
        long acked,
        int consumers) {

    static ChannelJson of(String connectionId, ConnectionInfo connection, ChannelInfo info) {

        return new ChannelJson(
                connectionId,
                info.number(),
                info.name(),
                connection.user(),
                connection.vhost(),
                info.state(),
                info.confirm(),
                info.transactional(),
                info.prefetch(),
                info.globalPrefetch(),
                info.unacked(),
                info.unconfirmed(),
                info.published(),
                info.delivered(),
                info.acked(),
                info.consumers().size());
    }
}
