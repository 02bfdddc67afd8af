package io.mainstay.server.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.common.NodeServices;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.util.ArrayList;
import java.util.List;

/// The smallest client of a queue protocol that [QueueProtocolContractTest] needs. It encodes
/// requests, and records what the server sends. It never acknowledges a delivery.
///
/// A subclass is in the package of its head, so that it can create the server's connection.
public abstract class WireClient {
    protected static final int HEARTBEAT_SECONDS = 10;

    /// @param heartbeats whether to ask for them, in both directions
    public record Login(String user, String password, String clientId, boolean heartbeats) {}

    protected boolean loggedIn;
    protected boolean subscribed;
    protected int confirms;
    protected int heartbeats;

    /// The frames with a message body, as [text][#text].
    protected final List<String> deliveries = new ArrayList<>();

    /// The frame that rejects the login or reports why the server closes, as [text][#text].
    protected String error;

    private final ByteBuf received = Unpooled.buffer();
    private final ByteBuf unsent = Unpooled.buffer();
    MemorySocket socket;
    TcpConnection server;

    protected abstract TcpConnection newConnection(
            MessagingListener listener, NodeServices services);

    protected abstract void writeLogin(Login login);

    /// Subscribes so that the client must acknowledge each message.
    protected abstract void writeSubscribe(String destination);

    /// Publishes a persistent message, and asks for a confirm.
    protected abstract void writePublish(String destination, String body);

    protected abstract void writeHeartbeat();

    /// Writes the beginning of a frame that declares 100 MiB.
    protected abstract void writeOversizedFrame();

    /// Asks for an orderly close.
    protected abstract void writeClose();

    /// Returns the size of the first frame, or 0 if more input is needed to tell.
    protected abstract int frameBytes(ByteBuf in);

    protected abstract void onFrame(ByteBuf frame) throws Exception;

    /// Whether the protocol's flow control keeps the client from sending a publish.
    protected boolean lacksCredit() {
        return false;
    }

    /// Returns the buffer for the next [#flush].
    protected final ByteBuf out() {
        return unsent;
    }

    protected static String text(ByteBuf bytes) {
        return bytes.toString(ISO_8859_1);
    }

    final void flush() {
        if (unsent.isReadable()) {
            socket.send(ByteBufUtil.getBytes(unsent));
            unsent.clear();
        }
    }

    final void onBytes(byte[] bytes) {
        received.writeBytes(bytes);
        int size = frameBytes(received);
        while (size > 0 && received.isReadable(size)) {
            try {
                onFrame(received.readSlice(size));
            } catch (Exception e) {
                throw new AssertionError("The server sent a malformed frame", e);
            }
            size = frameBytes(received);
        }
        received.discardReadBytes();
        flush();
    }
}
