package io.mainstay.it.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.amqp10.message.MessageSections;
import io.mainstay.head.amqp10.wire.Amqp10Frame;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.head.amqp10.wire.ValueWriter;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Sends and receives single frames, for what no stock client does.
final class RawAmqp10Client implements AutoCloseable {

    static final int TIMEOUT_MS = 1000 * Integer.getInteger("jms.seconds", 60);

    private final Socket socket;
    private final DataInputStream in;
    private ByteBuffer payload = ByteBuffer.allocate(0);

    RawAmqp10Client(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /// Logs in and begins a session.
    static RawAmqp10Client open(int port, int idleTimeoutMs) throws Exception {
        RawAmqp10Client client = new RawAmqp10Client(port);
        client.write(login(idleTimeoutMs));
        client.readHeader();
        client.expect(SaslMechanisms.class);
        client.expect(SaslOutcome.class);
        client.readHeader();
        client.expect(Open.class);
        client.expect(Begin.class);
        return client;
    }

    /// Returns the pipelined frames from the first header to `begin`.
    static byte[] login(int idleTimeoutMs) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write("AMQP\3\1\0\0".getBytes(UTF_8));
        bytes.write(frame(1, encode(new SaslInit().setMechanism(Symbol.valueOf("ANONYMOUS")))));
        bytes.write("AMQP\0\1\0\0".getBytes(UTF_8));
        bytes.write(
                frame(
                        0,
                        encode(
                                new Open()
                                        .setContainerId("raw")
                                        .setMaxFrameSize(512)
                                        .setIdleTimeout(idleTimeoutMs))));
        bytes.write(
                frame(
                        0,
                        encode(
                                new Begin()
                                        .setNextOutgoingId(0)
                                        .setIncomingWindow(100)
                                        .setOutgoingWindow(100))));
        return bytes.toByteArray();
    }

    /// @param values a byte array is taken as already encoded
    static byte[] encode(Object... values) {
        ValueWriter writer = new ValueWriter();
        for (Object value : values) {
            if (value instanceof byte[] raw) {
                writer.append(ByteBuffer.wrap(raw));
            } else {
                writer.write(value);
            }
        }
        return Arrays.copyOf(writer.bytes().array(), writer.bytes().remaining());
    }

    static byte[] frame(int type, byte[] body) {
        return ByteBuffer.allocate(8 + body.length)
                .putInt(8 + body.length)
                .put((byte) 2)
                .put((byte) type)
                .putShort((short) 0)
                .put(body)
                .array();
    }

    static Attach sender(int handle, Terminus target) {
        return new Attach()
                .setName("l" + handle)
                .setHandle(handle)
                .setRole(Role.SENDER)
                .setTarget(target)
                .setInitialDeliveryCount(0);
    }

    static Attach receiver(int handle, Source source) {
        return new Attach()
                .setName("l" + handle)
                .setHandle(handle)
                .setRole(Role.RECEIVER)
                .setSource(source);
    }

    static Transfer transfer(int handle, int id) {
        return new Transfer()
                .setHandle(handle)
                .setDeliveryId(id)
                .setDeliveryTag(new byte[] {(byte) id});
    }

    static Flow flow(int receivedFrames, int windowFrames) {
        return new Flow()
                .setNextIncomingId(receivedFrames)
                .setIncomingWindow(windowFrames)
                .setNextOutgoingId(0)
                .setOutgoingWindow(100);
    }

    static Disposition disposition(int first, int last, DeliveryState state) {
        return new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst(first)
                .setLast(last)
                .setSettled(true)
                .setState(state);
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    RawAmqp10Client send(Object... values) throws IOException {
        write(frame(0, encode(values)));
        return this;
    }

    RawAmqp10Client sendOn(int channel, Object performative) throws IOException {
        write(ByteBuffer.wrap(frame(0, encode(performative))).putShort(6, (short) channel).array());
        return this;
    }

    long readHeader() throws IOException {
        return in.readLong();
    }

    /// Reads the next frame, which must have this performative.
    <T> T expect(Class<T> type) throws Exception {
        Object performative = next(512);
        assertThat(performative).isInstanceOf(type);
        return type.cast(performative);
    }

    /// An `attach` repeats the client's names, so it may be larger than the client allows.
    void skipToClose() throws Exception {
        Object performative;
        do {
            performative = next(Amqp10Frame.MAX_BYTES);
        } while (!(performative instanceof Close));
    }

    private Object next(int maxBytes) throws Exception {
        int size = in.readInt();
        boolean isSasl = (in.readInt() & 0x10000) != 0;
        if (size == 8) {
            return next(maxBytes);
        }
        assertThat(size).isLessThanOrEqualTo(maxBytes);
        ByteBuffer body = ByteBuffer.wrap(in.readNBytes(size - 8));
        ValueReader reader = new ValueReader(body);
        Object performative = isSasl ? reader.readSasl() : reader.read();
        payload = body.position(reader.position()).slice();
        return performative;
    }

    /// Returns the value of the next message, which must fit into one frame.
    Object expectValue() throws Exception {
        expect(Transfer.class);
        return MessageSections.parse(payload).decodeValue();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
