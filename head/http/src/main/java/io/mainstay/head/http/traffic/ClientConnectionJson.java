package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ConnectionSnapshot;

/// An open connection of any protocol.
record ClientConnectionJson(
        String node,
        long id,
        String protocol,
        String address,
        int localPort,
        String client,
        String user,
        String namespace,
        String vhost,
        String reference,
        long connectedAtMs,
        long requests,
        long errors,
        double requestRate,
        double errorRate) {

    static ClientConnectionJson of(String node, ConnectionSnapshot report) {
        ClientIdentity client = report.client();
        return new ClientConnectionJson(
                node,
                report.id(),
                report.protocol(),
                report.address(),
                report.localPort(),
                client.name(),
                client.user(),
                client.namespace(),
                client.vhost(),
                client.reference(),
                report.connectedAtMs(),
                report.requests().total(),
                report.errors().total(),
                report.requests().perSecond(),
                report.errors().perSecond());
    }
}
