package io.mainstay.it.jms;

import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.WireFormatInfo;
import org.apache.activemq.openwire.OpenWireFormat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// Sends single commands, which ActiveMQ's library encodes.
final class RawOpenWireClient implements AutoCloseable {

    private static final int VERSION = 12;

    private final Socket socket;

    RawOpenWireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) JmsTestBase.DEADLINE.toMillis());
        socket.setTcpNoDelay(true);
    }

    static byte[] encode(Command... commands) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (Command command : commands) {
            new OpenWireFormat(VERSION).marshal(command, new DataOutputStream(bytes));
        }
        return bytes.toByteArray();
    }

    /// Returns the first two frames of a `failover:` client that reconnects.
    static byte[] login(String connectionId, String clientId) throws IOException {
        WireFormatInfo format = new WireFormatInfo();
        format.setVersion(VERSION);
        ConnectionInfo info = new ConnectionInfo(new ConnectionId(connectionId));
        info.setClientId(clientId);
        info.setFaultTolerant(true);
        info.setFailoverReconnect(true);
        return encode(format, info);
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /// Returns the exception of the response, or `null`.
    Throwable call(Command command) throws IOException {
        command.setResponseRequired(true);
        write(encode(command));
        return next(Response.class) instanceof ExceptionResponse error
                ? error.getException()
                : null;
    }

    <T> T next(Class<T> type) throws IOException {
        while (true) {
            Object command =
                    new OpenWireFormat(VERSION)
                            .unmarshal(new DataInputStream(socket.getInputStream()));
            if (type.isInstance(command)) {
                return type.cast(command);
            }
        }
    }

    void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    String readUntilClosed() throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
