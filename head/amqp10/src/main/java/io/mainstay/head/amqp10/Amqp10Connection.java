package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.access.api.Principal;
import io.mainstay.common.Check;
import io.mainstay.head.amqp10.message.MessageSections;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Amqp10Frame;
import io.mainstay.head.amqp10.wire.Amqp10Frame.ProtocolHeader;
import io.mainstay.head.amqp10.wire.Amqp10FrameDecoder;
import io.mainstay.head.amqp10.wire.Amqp10FrameWriter;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ConnectionWindow;
import io.mainstay.messaging.jms.JmsClient;
import io.netty.channel.ChannelPipeline;

import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Open;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// An AMQP 1.0 connection: logs the client in, and dispatches frames to sessions.
///
/// ```
/// client: SASL header          sasl-init         AMQP header      open       begin ...
/// server:       header, mechanisms    sasl-outcome        header      open
/// ```
/// A violation of the protocol closes the connection. A refused request closes only its link.
public final class Amqp10Connection extends MessagingSocket {

    /// The max links of all sessions.
    static final int MAX_LINKS = 8192;

    /// Limits the partially received messages of all links, as a multiple of the max message size.
    private static final int MAX_PARTIAL_MESSAGES = 4;

    /// Above this, all deliveries of the connection pause. A stalled session queues at most one connection window.
    private static final long MAX_QUEUED_BYTES = 3 * ConnectionWindow.MAX_BYTES;

    private enum Stage {
        SASL_HEADER,
        SASL,
        AMQP_HEADER,
        OPEN,
        RUNNING
    }

    final Amqp10FrameWriter out = new Amqp10FrameWriter(this);
    final TransactionTable transactions = new TransactionTable();

    private final Amqp10FrameDecoder decoder = new Amqp10FrameDecoder();
    private final SaslNegotiation sasl;
    private final int maxSessions;
    private final Map<Integer, Amqp10Session> sessions = new HashMap<>();
    private Stage stage = Stage.SASL_HEADER;
    private @Nullable Principal user;
    private @Nullable JmsClient jms;
    private int links;
    private long partialBytes;

    /// The deliveries and flows of all sessions that wait for the client's incoming window.
    int queuedFrames;

    /// The size of the deliveries among them.
    long queuedBytes;

    /// The size of the management responses among them, which no delivery window limits.
    long queuedResponseBytes;

    /// @param certificateName the user named by the client's verified certificate, if it has one
    public Amqp10Connection(
            MessagingListener listener, int maxSessions, @Nullable String certificateName) {
        super(listener);
        this.maxSessions = maxSessions;
        this.sasl = new SaslNegotiation(this, certificateName);
    }

    @Override
    protected void addCodecs(ChannelPipeline pipeline) {
        traffic().switchProtocol("amqp10");
        pipeline.addLast(decoder);
    }

    @Override
    public long incompleteInputBytes() {
        return partialBytes + decoder.bufferedBytes();
    }

    @Override
    public long queuedOutputBytes() {
        return queuedBytes;
    }

    @Override
    protected boolean hasBufferedOutput() {
        return queuedBytes > MAX_QUEUED_BYTES;
    }

    @Override
    protected void beforeFlush() {
        if (jms != null && !isClosing() && jms.hasLostClientId()) {
            fail(
                    new ClientException(
                            Kind.FORCED, "The connection no longer holds its container id"));
        }
        out.flush();
    }

    @Override
    protected void sendHeartbeat() {
        out.writeHeartbeat();
    }

    @Override
    protected void onHeartbeatTimeout() {
        fail(
                new ClientException(
                        Kind.LIMIT_REACHED,
                        "Idle timeout: no frame from the client for %d ms"
                                .formatted(OpenNegotiation.IDLE_TIMEOUT_MS)));
    }

    @Override
    protected void onAlarmChanged() {
        sessions.values().forEach(Amqp10Session::onAlarmChanged);
    }

    @Override
    protected void onFrame(Object frame) throws ClientException {
        switch ((Amqp10Frame) frame) {
            case ProtocolHeader header -> onHeader(header);
            case Amqp10Frame.Body body -> onBody(body);
            case Amqp10Frame.Malformed(String reason) -> throw framingError(reason);
        }
    }

    private void onHeader(ProtocolHeader header) throws ClientException {
        if (stage != Stage.SASL_HEADER && stage != Stage.AMQP_HEADER) {
            throw framingError("Unexpected protocol header");
        }
        boolean isFirst = stage == Stage.SASL_HEADER;
        ProtocolHeader expected = isFirst ? ProtocolHeader.SASL : ProtocolHeader.AMQP;
        out.writeHeader(expected);
        if (!header.equals(expected)) {
            throw framingError("Wrong protocol header: AMQP 1.0 clients must start with SASL");
        }
        stage = isFirst ? Stage.SASL : Stage.OPEN;
        if (isFirst) {
            sasl.start();
        }
    }

    void onLoggedIn(Principal principal) {
        user = principal;
        stage = Stage.AMQP_HEADER;
    }

    private void onBody(Amqp10Frame.Body frame) throws ClientException {
        ValueReader reader = new ValueReader(frame.bytes());
        if (stage == Stage.RUNNING && !frame.isSasl()) {
            onPerformative(
                    frame.channel(),
                    reader.read(),
                    frame.bytes().position(reader.position()).slice());
        } else if (stage == Stage.SASL && frame.isSasl()) {
            sasl.onFrame(reader.readSasl());
        } else if (stage == Stage.OPEN && !frame.isSasl() && reader.read() instanceof Open open) {
            onOpen(open);
        } else {
            throw framingError("Unexpected frame in stage " + stage);
        }
    }

    private void onOpen(Open request) throws ClientException {
        OpenNegotiation.check(request);
        out.setMaxFrameBytes(request.getMaxFrameSize());
        await(
                open(
                                Check.present(user, "the client has not logged in"),
                                OpenNegotiation.vhost(request),
                                OpenNegotiation.details(request))
                        .thenCompose(client -> identify(client, request)),
                _ -> {
                    stage = Stage.RUNNING;
                    decoder.onOpened();
                    out.write(0, OpenNegotiation.accept(listener().nodeName(), maxSessions));
                    startHeartbeats(request.getIdleTimeout() / 2, OpenNegotiation.IDLE_TIMEOUT_MS);
                });
    }

    /// Makes the container id the JMS client id.
    private CompletableFuture<Void> identify(BrokerClient client, Open request) {
        jms = new JmsClient(client, "");
        if (OpenNegotiation.needsContainerLock(request)) {
            return jms.claimClientId(request.getContainerId());
        }
        jms.useClientId(request.getContainerId());
        return completedFuture(null);
    }

    private void onPerformative(int channel, @Nullable Object performative, ByteBuffer payload)
            throws ClientException {
        switch (performative) {
            case Begin begin -> onBegin(channel, begin);
            case End _ ->
                    await(
                            session(channel).onEnd(),
                            _ -> {
                                sessions.remove(channel);
                                client().releaseChannel();
                            });
            case Close _ ->
                    await(
                            CompletableFuture.allOf(
                                    sessions.values().stream()
                                            .map(Amqp10Session::releaseLinks)
                                            .toArray(CompletableFuture<?>[]::new)),
                            _ -> close(() -> writeClose(new Close())));
            case null, default -> session(channel).onFrame(performative, payload);
        }
    }

    private void onBegin(int channel, Begin begin) throws ClientException {
        if (channel >= maxSessions) {
            throw framingError(
                    "Channel %d exceeds the channel-max of %d".formatted(channel, maxSessions - 1));
        }
        if (sessions.containsKey(channel) || begin.hasRemoteChannel()) {
            throw Amqp10Exception.illegalState("Unexpected begin on channel " + channel);
        }
        client().acquireChannel();
        Amqp10Session session = new Amqp10Session(this, channel, begin);
        sessions.put(channel, session);
        session.window.writeBegin();
    }

    private Amqp10Session session(int channel) throws ClientException {
        Amqp10Session session = sessions.get(channel);
        if (session == null) {
            throw Amqp10Exception.illegalState("No session on channel " + channel);
        }
        return session;
    }

    @Override
    protected void onError(ClientException error) {
        // The input limit no longer counts them, and the socket may linger.
        sessions.values().forEach(Amqp10Session::dropPartialMessages);
        switch (stage) {
            case SASL_HEADER, AMQP_HEADER -> {}
            case SASL -> sasl.reject(error);
            case OPEN -> {
                out.write(0, OpenNegotiation.refuse(listener().nodeName()));
                writeClose(new Close().setError(OpenNegotiation.refusal(error)));
            }
            case RUNNING -> writeClose(new Close().setError(Amqp10Exception.toCondition(error)));
        }
    }

    private void writeClose(Close close) {
        out.write(0, close);
        out.close();
    }

    private static Amqp10Exception framingError(String reason) {
        return new Amqp10Exception(ConnectionError.FRAMING_ERROR, reason);
    }

    JmsClient jms() {
        return Check.present(jms, "the connection is not open");
    }

    /// Returns the max size of an encoded message. The domain limits the body.
    int maxMessageBytes() {
        return listener().messageMaxBytes() + MessageSections.MAX_METADATA_BYTES;
    }

    void reserveLink() throws ClientException {
        if (++links > MAX_LINKS) {
            throw new ClientException(
                    Kind.LIMIT_REACHED,
                    "The connection has more than %d links".formatted(MAX_LINKS));
        }
    }

    void releaseLinks(int count) {
        links -= count;
    }

    void reservePartial(int bytes) throws ClientException {
        long maxBytes = (long) MAX_PARTIAL_MESSAGES * maxMessageBytes();
        if (partialBytes + bytes > maxBytes) {
            throw new ClientException(
                    Kind.LIMIT_REACHED,
                    "Partially received messages of the connection exceed %d bytes"
                            .formatted(maxBytes));
        }
        partialBytes += bytes;
    }

    void releasePartial(int bytes) {
        partialBytes -= bytes;
    }
}
