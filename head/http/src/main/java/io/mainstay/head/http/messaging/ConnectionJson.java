package io.mainstay.head.http.messaging;

import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;

/// A client connection.
record ConnectionJson(
        String id,
        String node,
        String name,
        String client,
        String user,
        String vhost,
        String protocol,
        boolean tls,
        String state,
        long connectedAtMs,
        int channels,
        long bytesIn,
        long bytesOut,
        double bytesInRate,
        double bytesOutRate) {

    static ConnectionJson of(ClientConnection connection, CounterRateTracker rates) {
        ConnectionInfo info = connection.info();
        return new ConnectionJson(
                connection.id(),
                connection.node(),
                info.name(),
                info.clientName(),
                info.user(),
                info.vhost(),
                info.protocol(),
                info.tls(),
                info.state(),
                info.connectedAtMs(),
                connection.channels().size(),
                info.bytesIn(),
                info.bytesOut(),
                rates.rate("in " + connection.id(), info.bytesIn()),
                rates.rate("out " + connection.id(), info.bytesOut()));
    }
}
