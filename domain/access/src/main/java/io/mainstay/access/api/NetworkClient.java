package io.mainstay.access.api;

import java.net.InetAddress;

/// A client without credentials, as a [NetworkRule] sees it.
///
/// @param address the source address of its connection
public record NetworkClient(ClientProtocol protocol, InetAddress address) {

    /// The name of its principal, which Kafka's ACLs know as `User:ANONYMOUS`.
    public static final String NAME = "ANONYMOUS";
}
