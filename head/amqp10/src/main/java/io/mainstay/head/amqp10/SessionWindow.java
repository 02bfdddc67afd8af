package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.wire.TransferPayload;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ConnectionWindow;

import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// A session's flow control, which counts transfer frames.
///
/// Deliveries wait here while the client's incoming window is closed. The session's consumers pause meanwhile, and those of other sessions continue. The server's own window never closes: link credit and TCP throttle publishers.
final class SessionWindow {

    private static final int WINDOW_FRAMES = Integer.MAX_VALUE;

    /// More than the deliveries that a connection can queue.
    private static final int MAX_QUEUED_FRAMES = 1 << 17;

    private sealed interface Queued {
        SendingLink link();
    }

    /// @param tag the consumer's number of the delivery
    private record QueuedDelivery(
            SendingLink link,
            @Nullable ClientConsumer from,
            long tag,
            Transfer transfer,
            TransferPayload payload,
            int bytes)
            implements Queued {}

    private record QueuedFlow(SendingLink link, Flow flow) implements Queued {}

    private final Amqp10Session session;
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();
    private int nextIncomingId;
    private int nextOutgoingId;
    private long clientWindow;
    private long lastDeliveryTag;
    private volatile boolean stalled;

    SessionWindow(Amqp10Session session, Begin begin) {
        this.session = session;
        this.nextIncomingId = (int) begin.getNextOutgoingId();
        this.clientWindow = begin.getIncomingWindow();
    }

    /// Returns what is left of a window or credit that the client granted when it had seen `seen` of `sent` items. Both are 32-bit serial numbers.
    static long remaining(long granted, long seen, int sent) {
        return Math.max(0, granted - Math.max(0, sent - (int) seen));
    }

    void writeBegin() {
        session.write(
                new Begin()
                        .setRemoteChannel(session.channel)
                        .setNextOutgoingId(0)
                        .setIncomingWindow(WINDOW_FRAMES)
                        .setOutgoingWindow(WINDOW_FRAMES)
                        .setHandleMax(Amqp10Connection.MAX_LINKS - 1));
    }

    /// Whether a delivery waits for the client's incoming window. Thread-safe.
    boolean isStalled() {
        return stalled;
    }

    void onTransfer() {
        nextIncomingId++;
    }

    void onFlow(Flow flow) throws ClientException {
        if (session.connection.queuedFrames > MAX_QUEUED_FRAMES) {
            throw new ClientException(
                    Kind.LIMIT_REACHED,
                    "More than %d frames wait for the client's incoming window"
                            .formatted(MAX_QUEUED_FRAMES));
        }
        clientWindow =
                remaining(flow.getIncomingWindow(), flow.getNextIncomingId(), nextOutgoingId);
        writeQueued();
    }

    /// Adds the session's state to a flow, and writes it at once.
    void writeFlow(Flow flow) {
        session.write(
                flow.setNextIncomingId(nextIncomingId)
                        .setIncomingWindow(WINDOW_FRAMES)
                        .setNextOutgoingId(nextOutgoingId)
                        .setOutgoingWindow(WINDOW_FRAMES));
    }

    /// Writes a flow after the deliveries that it counts.
    void send(SendingLink link, Flow flow) {
        if (link.queuedFrames == 0) {
            writeFlow(flow);
        } else {
            enqueue(new QueuedFlow(link, flow));
        }
    }

    void send(SendingLink link, @Nullable ClientConsumer from, long tag, TransferPayload payload) {
        Transfer transfer =
                new Transfer()
                        .setHandle(link.handle)
                        .setDeliveryTag(
                                ByteBuffer.allocate(Long.BYTES).putLong(++lastDeliveryTag).array())
                        .setMessageFormat(0)
                        .setSettled(from == null);
        enqueue(new QueuedDelivery(link, from, tag, transfer, payload, payload.remaining()));
    }

    private void enqueue(Queued item) {
        queue.add(item);
        count(item, 1);
        writeQueued();
    }

    private void count(Queued item, int change) {
        if (item instanceof QueuedDelivery delivery) {
            long bytes = change * ConnectionWindow.cost(delivery.bytes());
            session.connection.queuedBytes += bytes;
            if (item.link() instanceof ManagementResponseLink) {
                session.connection.queuedResponseBytes += bytes;
            }
        }
        item.link().queuedFrames += change;
        session.connection.queuedFrames += change;
    }

    private void writeQueued() {
        while (!queue.isEmpty()) {
            switch (queue.getFirst()) {
                case QueuedFlow queued -> writeFlow(queued.flow());
                case QueuedDelivery delivery -> {
                    if (!writeFrames(delivery)) {
                        stalled = true;
                        return;
                    }
                }
            }
            count(queue.removeFirst(), -1);
        }
        if (stalled) {
            stalled = false;
            session.connection.client().onWindowOpened();
        }
    }

    /// @return whether the delivery is complete
    private boolean writeFrames(QueuedDelivery delivery) {
        Transfer transfer = delivery.transfer();
        for (; clientWindow > 0 && delivery.payload().remaining() > 0; clientWindow--) {
            if (!transfer.hasDeliveryId()) {
                transfer.setDeliveryId(
                        delivery.link() instanceof QueueSourceLink link
                                        && delivery.from() instanceof ClientConsumer from
                                ? session.unsettled.add(link, from, delivery.tag())
                                : session.unsettled.skipId());
            }
            session.connection.out.writeTransfer(session.channel, transfer, delivery.payload());
            nextOutgoingId++;
        }
        return delivery.payload().remaining() == 0;
    }

    /// Drops what a detached link has not sent yet.
    void discard(SendingLink link) {
        if (link.queuedFrames > 0) {
            queue.stream().filter(item -> item.link() == link).forEach(item -> count(item, -1));
            queue.removeIf(item -> item.link() == link);
            writeQueued();
        }
    }
}
