package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.MessageVersions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;

/// A fake peer that sends and receives whatever raw frames a test wants.
final class RawPeer implements AutoCloseable {

    static final String CLUSTER = "peers";
    private static final int LONG_MS = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(LONG_MS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    static PeerHello hello(int from, int to) {
        return new PeerHello(PeerLane.RAFT, from, to, CLUSTER);
    }

    void write(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    void send(ByteBuf frame) throws IOException {
        out.writeInt(frame.readableBytes());
        write(ByteBufUtil.getBytes(frame));
    }

    boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    ByteBuf receive() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return Unpooled.wrappedBuffer(frame);
    }

    /// Accepts the next raft lane connection, and responds to its hello as the called node.
    ///
    /// @param reads the message versions that this node supports
    static RawPeer acceptHandshake(ServerSocket server, int from, MessageVersions reads)
            throws IOException {
        while (true) {
            RawPeer peer = new RawPeer(server.accept());
            try {
                PeerHello caller = PeerHello.decode(peer.receive());
                if (caller.lane() == PeerLane.RAFT.code()) {
                    PeerHello usual = hello(from, caller.from());
                    PeerHello hello =
                            new PeerHello(
                                    usual.oldest(),
                                    usual.newest(),
                                    usual.lane(),
                                    from,
                                    caller.from(),
                                    CLUSTER,
                                    reads);
                    // Fields that a later release appends are ignored.
                    peer.send(hello.encode().writeLong(4711));
                    return peer;
                }
            } catch (IOException gone) {
                // The connection timed out before it was accepted; the link opens another.
            }
            peer.close();
        }
    }

    /// Reads until the remote side closes the connection.
    void awaitClose() throws IOException {
        try {
            while (in.read() >= 0) {
                // Discard the remaining data.
            }
        } catch (SocketException reset) {
            // This also means that the connection is closed.
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
