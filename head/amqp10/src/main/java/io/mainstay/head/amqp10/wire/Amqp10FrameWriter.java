package io.mainstay.head.amqp10.wire;

import io.mainstay.head.messaging.MessagingSocket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Collects the frames of one event loop iteration in few buffers, and merges the `accepted` outcomes of consecutive deliveries into one disposition. Confined to the event loop.
public final class Amqp10FrameWriter {

    private static final int BUFFER_BYTES = 16 << 10;

    /// A buffer with less is copied, so that a client that does not read retains little more memory than it is charged for.
    private static final int MIN_USED_BYTES = BUFFER_BYTES / 4;

    /// More than a frame header and any transfer performative of this server.
    private static final int TRANSFER_OVERHEAD_BYTES = 64;

    private static final int DATA_OFFSET_WORDS = 2;

    private final MessagingSocket socket;
    private int maxFrameBytes = Amqp10Frame.MIN_MAX_BYTES;
    private @Nullable ByteBuf buffer;
    private @Nullable Disposition accepted;
    private int acceptedChannel;
    private boolean closed;

    public Amqp10FrameWriter(MessagingSocket socket) {
        this.socket = socket;
    }

    public void setMaxFrameBytes(long bytes) {
        maxFrameBytes = (int) Math.min(bytes, Amqp10Frame.MAX_BYTES);
    }

    public void writeHeader(Amqp10Frame.ProtocolHeader header) {
        reserve(Long.BYTES).writeLong(header.bytes());
    }

    public void writeHeartbeat() {
        beginFrame(0, 0, 0);
    }

    public void write(int channel, Object performative) {
        writeAccepted();
        ByteBuffer bytes = new ValueWriter().write(performative).bytes();
        beginFrame(performative instanceof SaslPerformative ? 1 : 0, channel, bytes.remaining())
                .writeBytes(bytes);
    }

    /// Writes one frame with as much of the payload as fits.
    public void writeTransfer(int channel, Transfer transfer, TransferPayload payload) {
        int length = Math.min(payload.remaining(), maxFrameBytes - TRANSFER_OVERHEAD_BYTES);
        ByteBuffer bytes =
                new ValueWriter().write(transfer.setMore(length < payload.remaining())).bytes();
        payload.moveTo(
                beginFrame(0, channel, bytes.remaining() + length).writeBytes(bytes), length);
    }

    /// Settles a delivery that the client sent.
    public void writeOutcome(int channel, long deliveryId, DeliveryState state) {
        if (state instanceof Accepted
                && accepted != null
                && acceptedChannel == channel
                && accepted.getLast() + 1 == deliveryId) {
            accepted.setLast(deliveryId);
            return;
        }
        Disposition disposition =
                new Disposition()
                        .setRole(Role.RECEIVER)
                        .setFirst(deliveryId)
                        .setLast(deliveryId)
                        .setSettled(true)
                        .setState(state);
        if (state instanceof Accepted) {
            writeAccepted();
            accepted = disposition;
            acceptedChannel = channel;
            socket.scheduleFlush();
        } else {
            write(channel, disposition);
        }
    }

    private void writeAccepted() {
        Disposition pending = accepted;
        if (pending != null) {
            accepted = null;
            write(acceptedChannel, pending);
        }
    }

    private ByteBuf beginFrame(int type, int channel, int bodyBytes) {
        int size = Amqp10Frame.HEADER_BYTES + bodyBytes;
        return reserve(size)
                .writeInt(size)
                .writeByte(DATA_OFFSET_WORDS)
                .writeByte(type)
                .writeShort(channel);
    }

    private ByteBuf reserve(int bytes) {
        if (closed || !socket.channel().isActive()) {
            return Unpooled.buffer(bytes);
        }
        if (buffer == null || buffer.writableBytes() < bytes) {
            writeBuffer();
            buffer = socket.channel().alloc().ioBuffer(Math.max(bytes, BUFFER_BYTES));
            socket.scheduleFlush();
        }
        return buffer;
    }

    private void writeBuffer() {
        ByteBuf filled = buffer;
        buffer = null;
        if (filled == null) {
            return;
        }
        if (filled.readableBytes() < MIN_USED_BYTES) {
            socket.write(filled.copy());
            filled.release();
        } else {
            socket.write(filled);
        }
    }

    /// Passes the collected frames to the socket.
    public void flush() {
        writeAccepted();
        writeBuffer();
    }

    /// Flushes, and discards all later frames.
    public void close() {
        flush();
        closed = true;
    }
}
