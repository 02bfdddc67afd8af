package io.mainstay.server.identity;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

import javax.net.SocketFactory;

/// Gives sockets a read timeout from the start. The LDAP library sets its own only after the TLS
/// handshake, which a frozen server never completes.
final class TimedSocketFactory extends SocketFactory {
    private final SocketFactory delegate;
    private final int timeoutMs;

    TimedSocketFactory(SocketFactory delegate, int timeoutMs) {
        this.delegate = delegate;
        this.timeoutMs = timeoutMs;
    }

    private Socket timed(Socket socket) throws IOException {
        socket.setSoTimeout(timeoutMs);
        return socket;
    }

    @Override
    public Socket createSocket() throws IOException {
        return timed(delegate.createSocket());
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return timed(delegate.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return timed(delegate.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        return timed(delegate.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        return timed(delegate.createSocket(host, port, local, localPort));
    }
}
