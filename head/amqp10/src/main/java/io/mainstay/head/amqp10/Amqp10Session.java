package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Capabilities;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.apache.qpid.protonj2.types.transport.SessionError;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A session, which dispatches frames to its links. The server uses the client's channel and handle numbers as its own.
final class Amqp10Session {

    final Amqp10Connection connection;
    final int channel;
    final SessionWindow window;
    final UnsettledDeliveries unsettled = new UnsettledDeliveries(this);

    private final Map<Long, Amqp10Link> links = new HashMap<>();

    /// Whether the server has sent `end`.
    private boolean ended;

    Amqp10Session(Amqp10Connection connection, int channel, Begin begin) {
        this.connection = connection;
        this.channel = channel;
        this.window = new SessionWindow(this, begin);
    }

    void onFrame(@Nullable Object performative, ByteBuffer payload) throws ClientException {
        switch (performative) {
            case Transfer transfer -> {
                window.onTransfer();
                if (ended) {
                    connection.transactions.doom(transfer.getState(), "its session has ended");
                } else {
                    link(transfer.getHandle()).onTransfer(transfer, payload);
                }
            }
            case Disposition disposition -> unsettled.onDisposition(disposition);
            case Performative _ when ended -> {}
            case Flow flow -> onFlow(flow);
            case Attach attach -> onAttach(attach);
            case Detach detach -> {
                link(detach.getHandle()).onDetach(detach.getClosed());
                links.remove(detach.getHandle());
                connection.releaseLinks(1);
            }
            case null, default ->
                    throw Amqp10Exception.illegalState("Unexpected frame on channel " + channel);
        }
    }

    private void onFlow(Flow flow) throws ClientException {
        window.onFlow(flow);
        if (flow.hasHandle()) {
            Amqp10Link link = link(flow.getHandle());
            if (link.isAttached()) {
                link.attempt(() -> link.onFlow(flow));
            }
        } else if (flow.getEcho()) {
            window.writeFlow(new Flow());
        }
    }

    private void onAttach(Attach attach) throws ClientException {
        if (links.containsKey(attach.getHandle())) {
            throw new Amqp10Exception(
                    SessionError.HANDLE_IN_USE,
                    "Handle %d is in use".formatted(attach.getHandle()));
        }
        connection.reserveLink();
        Amqp10Link link = createLink(attach);
        links.put(attach.getHandle(), link);
        link.start(attach);
    }

    private SendingLink createSendingLink(Attach attach, Source source) {
        if (ManagementRequestLink.ADDRESS.equals(source.getAddress())) {
            return new ManagementResponseLink(this, attach);
        }
        if (source.isDynamic()
                && attach.getSenderSettleMode() == SenderSettleMode.SETTLED
                && Capabilities.contains(source.getCapabilities(), DirectReplyLink.CAPABILITY)) {
            return new DirectReplyLink(this, attach);
        }
        return CompositeConsumerLink.destinationOf(source, connection.jms())
                        instanceof JmsDestination several
                ? new CompositeConsumerLink(this, attach, several)
                : new ConsumerLink(this, attach);
    }

    private Amqp10Link createLink(Attach attach) {
        if (attach.getRole() == Role.RECEIVER) {
            return attach.getSource() instanceof Source source
                    ? createSendingLink(attach, source)
                    : new ConsumerLink(this, attach);
        }
        return switch (attach.<Terminus>getTarget()) {
            case Coordinator _ -> new CoordinatorLink(this, attach);
            case Target target when ManagementRequestLink.ADDRESS.equals(target.getAddress()) ->
                    new ManagementRequestLink(this, attach);
            case null, default -> new PublisherLink(this, attach);
        };
    }

    private Amqp10Link link(long handle) throws ClientException {
        Amqp10Link link = links.get(handle);
        if (link == null) {
            throw new Amqp10Exception(
                    SessionError.UNATTACHED_HANDLE, "No link has handle " + handle);
        }
        return link;
    }

    @Nullable ManagementResponseLink findResponseLink(String name) {
        for (Amqp10Link link : links.values()) {
            if (link instanceof ManagementResponseLink responses && responses.isPairedWith(name)) {
                return responses;
            }
        }
        return null;
    }

    void onAlarmChanged() {
        for (Amqp10Link link : links.values()) {
            if (link instanceof PublisherLink publisher && link.isAttached()) {
                publisher.grantCredit();
            }
        }
    }

    void write(Object performative) {
        if (!ended) {
            connection.out.write(channel, performative);
        }
    }

    /// Settles a delivery that the client sent.
    void writeOutcome(long deliveryId, DeliveryState state) {
        if (!ended) {
            connection.out.writeOutcome(channel, deliveryId, state);
        }
    }

    /// Handles the client's `end`.
    CompletableFuture<Void> onEnd() {
        return releaseLinks().thenRun(() -> writeEnd(new End()));
    }

    /// Ends the session from the server's side.
    void end(ClientException error) {
        connection.traffic().onError();
        List.copyOf(links.values()).forEach(Amqp10Link::abandon);
        writeEnd(new End().setError(Amqp10Exception.toCondition(error)));
    }

    private void writeEnd(End end) {
        write(end);
        ended = true;
    }

    /// Releases the links of a session or connection that the client ends.
    CompletableFuture<Void> releaseLinks() {
        List<Amqp10Link> all = List.copyOf(links.values());
        links.clear();
        connection.releaseLinks(all.size());
        return CompletableFuture.allOf(
                all.stream()
                        .map(link -> link.end(Amqp10Link.Ending.DETACHED))
                        .toArray(CompletableFuture<?>[]::new));
    }

    void dropPartialMessages() {
        for (Amqp10Link link : links.values()) {
            if (link instanceof ReceivingLink receiving) {
                receiving.dropParts();
            }
        }
    }
}
