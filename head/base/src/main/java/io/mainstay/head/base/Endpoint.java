package io.mainstay.head.base;

/// An address on which a head (the server for one wire protocol) is listening.
///
/// @param id the id of its [HeadPort], which is its name in the ready file
/// @param scheme the URL scheme, such as `http` or `amqps`
/// @param host the bound address
/// @param port 1 to 65,535
public record Endpoint(String id, String scheme, String host, int port) {

    /// Returns the URL without a path. An IPv6 address is enclosed in brackets.
    public String url() {
        return scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
