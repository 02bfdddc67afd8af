package io.mainstay.it.zookeeper.differential;

import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// One connection that speaks ZooKeeper's wire protocol, one request at a time. It validates
/// nothing, so it can send requests that stock clients reject.
public final class ZooKeeperWireClient implements AutoCloseable {

    private static final int PING_XID = -2;
    private static final int EVENT_XID = -1;
    private static final int TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final List<Event> events = new ArrayList<>();
    private int xid;

    /// @param zxid the zxid in the event's header
    record Event(long zxid, WatcherEvent event) {}

    /// @param body the bytes after the header
    public record Response(ReplyHeader header, byte[] body) {}

    public ZooKeeperWireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    public ConnectResponse handshake(long session, byte[] password, long seen) throws IOException {
        send(
                archive ->
                        new ConnectRequest(0, seen, 30_000, session, password, false)
                                .serialize(archive, ""));
        ConnectResponse response = new ConnectResponse();
        response.deserialize(archive(frame()), "");
        return response;
    }

    private interface FrameWriter {
        void to(BinaryOutputArchive archive) throws IOException;
    }

    private void send(FrameWriter writing) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writing.to(BinaryOutputArchive.getArchive(bytes));
        out.writeInt(bytes.size());
        bytes.writeTo(out);
    }

    private byte[] frame() throws IOException {
        out.flush();
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    static BinaryInputArchive archive(byte[] bytes) {
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(bytes));
    }

    /// @param body the request body, or `null` for none
    public Response call(int type, @Nullable Record body) throws IOException {
        return call(type, ++xid, body);
    }

    /// Buffers a request so that it is sent together with the next one. A response to it is an
    /// error.
    public void sendAhead(int type, Record body) throws IOException {
        send(type, ++xid, body);
    }

    private void send(int type, int number, @Nullable Record body) throws IOException {
        send(
                archive -> {
                    new RequestHeader(number, type).serialize(archive, "");
                    if (body != null) {
                        body.serialize(archive, "");
                    }
                });
    }

    private Response call(int type, int number, @Nullable Record body) throws IOException {
        send(type, number, body);
        while (true) {
            byte[] frame = frame();
            ReplyHeader header = new ReplyHeader();
            ByteArrayInputStream rest = new ByteArrayInputStream(frame);
            BinaryInputArchive archive = BinaryInputArchive.getArchive(rest);
            header.deserialize(archive, "");
            if (header.getXid() == EVENT_XID) {
                WatcherEvent event = new WatcherEvent();
                event.deserialize(archive, "");
                events.add(new Event(header.getZxid(), event));
            } else if (header.getXid() == number) {
                return new Response(header, rest.readAllBytes());
            } else {
                throw new IOException("answer " + header.getXid() + " in place of " + number);
            }
        }
    }

    /// Returns the events received so far. A server sends them before it responds to a later
    /// request.
    List<Event> events() throws IOException {
        call(ZooDefs.OpCode.ping, PING_XID, null);
        List<Event> all = List.copyOf(events);
        events.clear();
        return all;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
