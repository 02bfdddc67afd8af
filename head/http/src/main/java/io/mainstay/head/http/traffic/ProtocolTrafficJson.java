package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.ProtocolReport;

/// The traffic of one protocol on all nodes.
record ProtocolTrafficJson(
        String protocol,
        long connections,
        long requests,
        long errors,
        double requestRate,
        double errorRate) {

    static ProtocolTrafficJson of(ProtocolReport report) {
        return new ProtocolTrafficJson(
                report.protocol(),
                report.connections(),
                report.requests().total(),
                report.errors().total(),
                report.requests().perSecond(),
                report.errors().perSecond());
    }
}
