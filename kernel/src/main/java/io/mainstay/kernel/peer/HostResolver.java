package io.mainstay.kernel.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// Resolves host names. Tests replace it.
interface HostResolver {

    HostResolver SYSTEM = InetAddress::getAllByName;

    /// Resolves a host name. May block indefinitely.
    InetAddress[] resolve(String host) throws UnknownHostException;
}
