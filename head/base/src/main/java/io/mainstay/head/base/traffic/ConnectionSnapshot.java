package io.mainstay.head.base.traffic;

import io.mainstay.common.codec.Encoded;

/// An open connection.
///
/// @param id unique within one run of its node
@Encoded
public record ConnectionSnapshot(
        long id,
        String protocol,
        String host,
        int port,
        int localPort,
        long connectedAtMs,
        ClientIdentity client,
        CountAndRate requests,
        CountAndRate errors) {

    public String address() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /// Returns the string that a search matches.
    public String searchText() {
        return address() + " " + client.user() + " " + client.name();
    }
}
