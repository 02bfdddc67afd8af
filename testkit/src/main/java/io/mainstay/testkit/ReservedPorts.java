package io.mainstay.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// Reserves loopback ports for the lifetime of this JVM, so that a process that is about to start
/// or restart finds its ports free.
///
/// A reserved port is bound here but not listened on. A server can still bind it with
/// `SO_REUSEADDR`, which all servers use.
public final class ReservedPorts {
    private static final Set<Socket> SOCKETS = ConcurrentHashMap.newKeySet();

    private ReservedPorts() {}

    /// Reserves a free port.
    public static int reserve() {
        return reserve(0);
    }

    /// Reserves a free port and the one `offset` above it, and returns the lower one.
    public static int reservePair(int offset) {
        return reserveWith(offset);
    }

    /// Reserves a free port and those at the given distances from it, and returns the first.
    public static int reserveWith(int... offsets) {
        while (true) {
            int port = reserve();
            if (IntStream.of(offsets).allMatch(offset -> isFree(port + offset))) {
                IntStream.of(offsets).forEach(offset -> reserve(port + offset));
                return port;
            }
        }
    }

    private static boolean isFree(int port) {
        // Without SO_REUSEADDR, the probe also fails for a port that is only reserved.
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException | IllegalArgumentException unavailable) {
            return false;
        }
    }

    /// Reserves a port that someone else has chosen, or a free one for 0, and returns it.
    public static int reserve(int port) {
        try {
            Socket socket = new Socket();
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            SOCKETS.add(socket);
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot reserve a port", e);
        }
    }
}
