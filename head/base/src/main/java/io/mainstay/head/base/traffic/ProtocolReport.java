package io.mainstay.head.base.traffic;

import io.mainstay.common.codec.Encoded;

/// The traffic of one protocol.
@Encoded
public record ProtocolReport(
        String protocol, long connections, CountAndRate requests, CountAndRate errors) {

    public ProtocolReport plus(ProtocolReport other) {
        return new ProtocolReport(
                protocol,
                connections + other.connections,
                requests.plus(other.requests),
                errors.plus(other.errors));
    }
}
