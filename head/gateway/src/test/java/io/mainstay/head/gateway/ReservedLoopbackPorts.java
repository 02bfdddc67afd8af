package io.mainstay.head.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Reserves loopback ports that refuse connections and that the OS does not reassign while this JVM
/// runs. A server that binds with `SO_REUSEADDR`, as all do, can still listen on one.
final class ReservedLoopbackPorts {
    private static final Set<Socket> SOCKETS = ConcurrentHashMap.newKeySet();

    private ReservedLoopbackPorts() {}

    static int reserve() throws IOException {
        Socket socket = new Socket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SOCKETS.add(socket);
        return socket.getLocalPort();
    }
}
