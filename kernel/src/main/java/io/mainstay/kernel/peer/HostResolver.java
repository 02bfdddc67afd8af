package io.mainstay.kernel.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// Where names lead to; a test replaces it.
interface HostResolver {

    HostResolver SYSTEM = InetAddress::getAllByName;

    /// May take as long as it likes.
    InetAddress[] resolve(String host) throws UnknownHostException;
}
