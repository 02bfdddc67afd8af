package io.mainstay.head.amqp10;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.common.NodeServices;
import io.mainstay.head.amqp.Amqp091WireClient;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.head.amqp10.wire.ValueWriter;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.server.contract.WireClient;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/// Speaks AMQP 1.0 on one session, with at most one link in each direction.
public final class Amqp10WireClient extends WireClient {
    private static final int HEADER_BYTES = 8;
    private static final int AMQP_FRAME = 0;
    private static final int SASL_FRAME = 1;
    private static final int SENDER = 0;
    private static final int RECEIVER = 1;
    private static final int WINDOW = 1000;

    /// The bodies that wait for credit.
    private final Queue<String> unsent = new ArrayDeque<>();

    private boolean hasSender;
    private long credit = -1;
    private int sent;
    private boolean closesWhenSent;

    @Override
    protected TcpConnection newConnection(MessagingListener listener, NodeServices services) {
        return Amqp091WireClient.newPortConnection(listener);
    }

    @Override
    protected void writeLogin(Login login) {
        byte[] response = ("\0" + login.user() + "\0" + login.password()).getBytes(ISO_8859_1);
        out().writeCharSequence("AMQP\3\1\0\0", ISO_8859_1);
        writeFrame(
                SASL_FRAME,
                new SaslInit()
                        .setMechanism(Symbol.valueOf("PLAIN"))
                        .setInitialResponse(new Binary(response)));
        out().writeCharSequence("AMQP\0\1\0\0", ISO_8859_1);
        int idleMs = login.heartbeats() ? HEARTBEAT_SECONDS * 1000 : 0;
        writeFrame(AMQP_FRAME, new Open().setContainerId(login.clientId()).setIdleTimeout(idleMs));
        writeFrame(
                AMQP_FRAME,
                new Begin()
                        .setNextOutgoingId(0)
                        .setIncomingWindow(WINDOW)
                        .setOutgoingWindow(WINDOW));
    }

    @Override
    protected void writeSubscribe(String queue) {
        Source source = new Source().setAddress("/queues/" + queue);
        writeFrame(
                AMQP_FRAME,
                new Attach()
                        .setName("in")
                        .setHandle(RECEIVER)
                        .setRole(Role.RECEIVER)
                        .setSource(source));
        writeFrame(
                AMQP_FRAME,
                new Flow()
                        .setNextIncomingId(0)
                        .setIncomingWindow(WINDOW)
                        .setNextOutgoingId(sent)
                        .setOutgoingWindow(WINDOW)
                        .setHandle(RECEIVER)
                        .setDeliveryCount(0)
                        .setLinkCredit(WINDOW));
    }

    @Override
    protected void writePublish(String queue, String body) {
        if (!hasSender) {
            hasSender = true;
            Target target = new Target().setAddress("/queues/" + queue);
            writeFrame(
                    AMQP_FRAME,
                    new Attach()
                            .setName("out")
                            .setHandle(SENDER)
                            .setRole(Role.SENDER)
                            .setTarget(target)
                            .setInitialDeliveryCount(0));
        }
        unsent.add(body);
        writeTransfers();
    }

    private void writeTransfers() {
        for (; credit > 0 && !unsent.isEmpty(); credit--, sent++) {
            writeFrame(
                    AMQP_FRAME,
                    new Transfer()
                            .setHandle(SENDER)
                            .setDeliveryId(sent)
                            .setDeliveryTag(new byte[] {(byte) sent}),
                    new Header().setDurable(true),
                    new Data(unsent.remove().getBytes(ISO_8859_1)));
        }
        if (closesWhenSent && unsent.isEmpty()) {
            closesWhenSent = false;
            writeFrame(AMQP_FRAME, new Close());
        }
    }

    @Override
    protected boolean lacksCredit() {
        return credit == 0;
    }

    @Override
    protected void writeHeartbeat() {
        writeFrame(AMQP_FRAME);
    }

    @Override
    protected void writeOversizedFrame() {
        writeFrameHeader(AMQP_FRAME, 100 << 20);
    }

    @Override
    protected void writeClose() {
        closesWhenSent = true;
        writeTransfers();
    }

    @Override
    protected int frameBytes(ByteBuf in) {
        if (!in.isReadable(HEADER_BYTES)) {
            return 0;
        }
        return in.getByte(in.readerIndex()) == 'A' ? HEADER_BYTES : in.getInt(in.readerIndex());
    }

    @Override
    protected void onFrame(ByteBuf frame) throws Exception {
        if (frame.readableBytes() == HEADER_BYTES) {
            heartbeats += frame.getByte(0) == 'A' ? 0 : 1;
            return;
        }
        ValueReader reader = new ValueReader(frame.skipBytes(HEADER_BYTES).copy().nioBuffer());
        switch (frame.getByte(5) == SASL_FRAME ? reader.readSasl() : reader.read()) {
            case SaslOutcome outcome when outcome.getCode() != SaslCode.OK -> error = text(frame);
            case Close close when close.getError() != null -> error = text(frame);
            case Begin _ -> loggedIn = true;
            case Attach attach -> subscribed |= attach.getRole() == Role.SENDER;
            case Flow flow when flow.hasHandle() && flow.getHandle() == SENDER -> {
                credit = Math.max(0, flow.getDeliveryCount() + flow.getLinkCredit() - sent);
                writeTransfers();
            }
            case Disposition outcome when outcome.getState() instanceof Accepted ->
                    confirms +=
                            outcome.hasLast()
                                    ? (int) (outcome.getLast() - outcome.getFirst() + 1)
                                    : 1;
            case Transfer _ -> deliveries.add(text(frame));
            default -> {}
        }
    }

    private void writeFrame(int type, Object... values) {
        ValueWriter writer = new ValueWriter();
        for (Object value : values) {
            writer.write(value);
        }
        ByteBuffer body = writer.bytes();
        writeFrameHeader(type, HEADER_BYTES + body.remaining());
        out().writeBytes(body);
    }

    private void writeFrameHeader(int type, int frameBytes) {
        out().writeInt(frameBytes).writeByte(HEADER_BYTES / 4).writeByte(type).writeShort(0);
    }
}
