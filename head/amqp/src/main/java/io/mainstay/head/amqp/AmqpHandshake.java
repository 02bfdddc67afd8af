package io.mainstay.head.amqp;

import io.mainstay.access.api.Principal;
import io.mainstay.common.Check;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.base.CertificateName;
import io.mainstay.head.messaging.ListedConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.message.FieldTable;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/// Runs the connection handshake, from the protocol header to `connection.open-ok`. Confined to the
/// event loop.
///
/// ```
/// client: protocol header   start-ok              tune-ok, open
/// server:                start     (check) tune                 open-ok
/// ```
final class AmqpHandshake {

    private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
    private static final byte[] OLD_1_1_0_9 = {'A', 'M', 'Q', 'P', 1, 1, 0, 9};
    private static final byte[] OLD_1_1_8_0 = {'A', 'M', 'Q', 'P', 1, 1, 8, 0};

    private enum Step {
        HEADER,
        START_OK,
        CHECKING,
        TUNE_OK,
        OPEN,
        /// Waits for closed connections to release their slots before `connection.open` is retried.
        WAITING
    }

    private int retries;

    private final AmqpConnection connection;
    private final AmqpSharedState shared;

    private Step step = Step.HEADER;
    private @Nullable AmqpLogin login;
    private String mechanism = "";
    private FieldTable clientProperties = FieldTable.EMPTY;
    private Principal user = Principal.ANONYMOUS;
    private Tuning tuning = new Tuning(0, 0, 0);

    /// The negotiated connection parameters.
    record Tuning(int channelMax, long frameMax, int heartbeatSeconds) {}

    AmqpHandshake(AmqpConnection connection, AmqpSharedState shared) {
        this.connection = connection;
        this.shared = shared;
    }

    /// Whether the handshake has advanced far enough for the client to handle a `connection.close`.
    boolean canReceiveClose() {
        return step == Step.TUNE_OK || step == Step.OPEN || step == Step.WAITING;
    }

    boolean onProtocolHeader(ByteBuf bytes) {
        byte[] header = new byte[bytes.readableBytes()];
        bytes.getBytes(bytes.readerIndex(), header);
        if (Arrays.equals(header, PROTOCOL_HEADER)
                || Arrays.equals(header, OLD_1_1_0_9)
                || Arrays.equals(header, OLD_1_1_8_0)) {
            step = Step.START_OK;
            AmqpLogin created = createLogin();
            login = created;
            connection
                    .transport()
                    .out()
                    .connectionStart(
                            ServerProperties.of(shared.config().nodeName()),
                            created.mechanisms(),
                            "en_US");
            return true;
        }
        connection.log(describeWrongProtocol(header));
        connection.transport().frames().writeRaw(PROTOCOL_HEADER);
        connection.flush(connection::closeSocket);
        return false;
    }

    /// Describes the protocol of a client that did not send an AMQP 0-9-1 header.
    private static String describeWrongProtocol(byte[] header) {
        String text = new String(header, StandardCharsets.ISO_8859_1);
        if (text.startsWith("AMQP")) {
            return "unsupported protocol version AMQP %s.%s.%s (protocol id %s); this port supports 0-9-1 and 1.0"
                    .formatted(header[5], header[6], header[7], header[4]);
        }
        if (header[0] == 0x16 && header[1] == 0x03) {
            return "received a TLS handshake, but this port serves AMQP without TLS";
        }
        for (String verb : new String[] {"GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI"}) {
            if (text.equals(verb)) {
                return "received an HTTP request, but this port serves AMQP 0-9-1";
            }
        }
        return "invalid AMQP protocol header";
    }

    private AmqpLogin createLogin() {
        return new AmqpLogin(
                connection.newLogin(), certificateName(shared.config(), connection.channel()));
    }

    /// Returns the user name in the client certificate that TLS verified, or `null` if there is
    /// none.
    static @Nullable String certificateName(AmqpHeadConfig head, Channel channel) {
        AmqpHeadConfig.Tls config = head.tls();
        SSLSession session = TcpServer.tlsSession(channel);
        if (session == null || config == null || config.clients() == null) {
            return null;
        }
        X500Principal subject = CertificateName.subject(session);
        return subject == null ? null : config.clients().name().of(subject);
    }

    void onMethod(AmqpMethod method) throws AmqpException {
        switch (method) {
            case AmqpMethod.ConnectionStartOk startOk when step == Step.START_OK ->
                    onStartOk(startOk);
            case AmqpMethod.ConnectionTuneOk tuneOk when step == Step.TUNE_OK -> onTuneOk(tuneOk);
            case AmqpMethod.ConnectionOpen(String vhost) when step == Step.OPEN -> open(vhost);
            case AmqpMethod.ConnectionClose _ -> {
                connection.transport().out().emptyMethod(0, MethodId.CONNECTION_CLOSE_OK);
                connection.flush(connection::closeSocket);
            }
            default ->
                    throw new AmqpException(
                            ReplyCode.COMMAND_INVALID,
                            "unexpected method %s in handshake step %s"
                                    .formatted(method.getClass().getSimpleName(), step));
        }
    }

    private void onStartOk(AmqpMethod.ConnectionStartOk startOk) {
        step = Step.CHECKING;
        mechanism = startOk.mechanism();
        clientProperties = startOk.clientProperties();
        AmqpLogin current = login();
        current.authenticate(
                mechanism,
                startOk.response(),
                connection.loginCallback(this::acceptLogin, this::rejectLogin));
    }

    private void acceptLogin(Principal granted) {
        if (!connection.isInHandshake()) {
            return;
        }
        user = granted;
        step = Step.TUNE_OK;
        connection
                .transport()
                .out()
                .connectionTune(
                        shared.config().channelMax(),
                        AmqpLimits.FRAME_MAX,
                        AmqpLimits.HEARTBEAT_SECONDS);
        connection.scheduleFlush();
    }

    private void rejectLogin() {
        if (!hasCapability(clientProperties, "authentication_failure_close")) {
            connection.closeSocket();
            return;
        }
        // The client can now handle a close.
        step = Step.TUNE_OK;
        connection.close(
                ReplyCode.ACCESS_REFUSED,
                "ACCESS_REFUSED - Login was refused using authentication mechanism "
                        + mechanism
                        + ". For details see the broker logfile.",
                0);
    }

    private void onTuneOk(AmqpMethod.ConnectionTuneOk requested) throws AmqpException {
        checkNegotiated("channel_max", requested.channelMax(), 1, shared.config().channelMax());
        checkNegotiated(
                "frame_max", requested.frameMax(), AmqpLimits.FRAME_MIN, AmqpLimits.FRAME_MAX);
        tuning = new Tuning(requested.channelMax(), requested.frameMax(), requested.heartbeat());
        connection.onTuned(tuning.frameMax(), tuning.heartbeatSeconds());
        step = Step.OPEN;
    }

    /// Applies RabbitMQ's rule: 0 means no limit, which exceeds the server's maximum.
    private static void checkNegotiated(String field, long requested, long min, long max)
            throws AmqpException {
        if (requested != 0 && requested < min) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED,
                    "negotiated %s = %s is lower than the minimum allowed value (%s)"
                            .formatted(field, requested, min));
        }
        if (requested == 0 || requested > max) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED,
                    "negotiated %s = %s%s is higher than the maximum allowed value (%s)"
                            .formatted(field, requested, requested == 0 ? " (no limit)" : "", max));
        }
    }

    /// Opens the connection. Retries at a connection limit, because a client that just disconnected
    /// may still hold a slot.
    private void open(String vhost) throws AmqpException {
        try {
            tryOpen(vhost);
        } catch (AmqpException error) {
            if (!error.isHeldByOther() || retries == BrokerClient.MAX_LOCK_RETRIES) {
                throw error;
            }
            step = Step.WAITING;
            connection.retryAfterCleanup(retries++, () -> retryOpen(vhost));
        }
    }

    private void retryOpen(String vhost) {
        if (!connection.isInHandshake()) {
            return;
        }
        step = Step.OPEN;
        try {
            open(vhost);
        } catch (AmqpException error) {
            connection.fail(0, MethodId.CONNECTION_OPEN, error);
        }
        connection.scheduleFlush();
    }

    private void tryOpen(String vhost) throws AmqpException {
        ListedConnection entry =
                new ListedConnection(
                        connection,
                        user,
                        mechanism,
                        vhost,
                        new ClientDetails(
                                "AMQP 0-9-1", "", tuning.heartbeatSeconds(), clientProperties),
                        new ListedConnection.FrameLimits(tuning.channelMax(), tuning.frameMax()));
        Peer peer = new Peer(user.name(), vhost, clientProperties, tuning);
        connection.onOpened(
                new AmqpOpenConnection(connection, shared, peer, entry, login()), entry);
        connection.transport().out().connectionOpenOk();
    }

    private AmqpLogin login() {
        return Check.present(login, "protocol header not received yet");
    }

    static boolean hasCapability(FieldTable clientProperties, String name) {
        return clientProperties.get("capabilities") instanceof FieldTable capabilities
                && Boolean.TRUE.equals(capabilities.get(name));
    }

    /// The client's identity and the negotiated parameters.
    record Peer(String user, String vhost, FieldTable clientProperties, Tuning tuning) {

        boolean supports(String capability) {
            return hasCapability(clientProperties, capability);
        }
    }
}
