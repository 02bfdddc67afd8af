package io.mainstay.head.mqtt;

import static io.mainstay.head.mqtt.MqttProtocolException.require;

import io.mainstay.common.Check;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.MqttReceiver;
import io.mainstay.messaging.mqtt.MqttService;
import io.mainstay.messaging.mqtt.MqttSession;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;

import org.jspecify.annotations.Nullable;

/// Translates the packets of one client to calls of its [MqttSession]. Confined to the event loop.
final class MqttConnection extends MessagingSocket {
    private static final int MAX_TOPIC_ALIASES = 32;

    private final MqttService service;
    private final MqttFrameDecoder decoder;
    private final MqttPacketWriter writer = new MqttPacketWriter(this);
    private @Nullable MqttSession session;
    private String @Nullable [] topicAliases;

    /// The code for [#onError], if it is more specific than the error's kind.
    private @Nullable ReasonCode errorCode;

    private boolean isAccepted;
    private boolean hasExpiry;

    MqttConnection(MessagingListener listener, MqttService service) {
        super(listener);
        this.service = service;
        this.decoder = new MqttFrameDecoder(maxPacketBytes(listener));
    }

    static int maxPacketBytes(MessagingListener listener) {
        return Math.min(listener.messageMaxBytes(), ConnectRequest.MAX_PACKET_BYTES);
    }

    boolean isVersion5() {
        return decoder.isVersion5();
    }

    boolean isBridge() {
        return decoder.isBridge();
    }

    @Override
    protected void addCodecs(ChannelPipeline pipeline) {
        decoder.addTo(pipeline);
    }

    @Override
    public long incompleteInputBytes() {
        return decoder.bufferedBytes();
    }

    @Override
    protected boolean isPublish(Object frame) {
        return frame instanceof MqttPublishMessage;
    }

    @Override
    protected void onFrame(Object frame) {
        try {
            switch (frame) {
                case MqttProtocolException violation -> throw violation;
                case MqttConnectMessage connect -> onConnect(ConnectRequest.parse(connect));
                default ->
                        onPacket(
                                Check.present(session, "a packet precedes CONNECT"),
                                (MqttMessage) frame);
            }
        } catch (MqttProtocolException violation) {
            fail(
                    violation.code,
                    new ClientException(
                            ClientErrors.Kind.INVALID, String.valueOf(violation.getMessage())));
        }
    }

    private void onConnect(ConnectRequest request) {
        writer.configure(request);
        var details =
                new ClientDetails(
                        request.protocol(),
                        request.clientId(),
                        request.keepAliveSeconds(),
                        FieldTable.EMPTY);
        await(
                login(request.user(), request.password())
                        .thenCompose(user -> open(user, request.vhost(), details)),
                client -> {
                    MqttSession opened =
                            new MqttSession(
                                    service,
                                    client,
                                    writer,
                                    request.clientId(),
                                    request.receiveMaximum());
                    session = opened;
                    await(
                            opened.connect(
                                    request.cleanStart(), request.expirySeconds(), request.will()),
                            isPresent -> accept(opened, request, isPresent));
                });
    }

    private void accept(MqttSession opened, ConnectRequest request, boolean isPresent) {
        PacketProperties properties =
                PacketProperties.empty()
                        .add(MqttProperties.RECEIVE_MAXIMUM, MqttSession.RECEIVE_MAXIMUM)
                        .add(MqttProperties.TOPIC_ALIAS_MAXIMUM, MAX_TOPIC_ALIASES)
                        .add(MqttProperties.MAXIMUM_PACKET_SIZE, maxPacketBytes(listener()))
                        .add(
                                MqttProperties.ASSIGNED_CLIENT_IDENTIFIER,
                                request.isIdAssigned() ? request.clientId() : null);
        if (opened.expirySeconds() != request.expirySeconds()) {
            properties.add(MqttProperties.SESSION_EXPIRY_INTERVAL, opened.expirySeconds());
        }
        isAccepted = true;
        hasExpiry = request.expirySeconds() > 0;
        // The flag is reserved in MQTT 3.1.
        writer.sendConnAck(
                (byte) 0,
                isPresent && !request.protocol().equals(ConnectRequest.MQTT_3_1),
                properties.values());
        startHeartbeats(0, request.keepAliveSeconds() * 1500L);
        opened.resumeDeliveries();
    }

    private void onPacket(MqttSession open, MqttMessage packet) throws MqttProtocolException {
        MqttMessageType type = packet.fixedHeader().messageType();
        switch (type) {
            case PUBLISH -> onPublish(open, (MqttPublishMessage) packet);
            case PUBACK -> open.sender().onPubAck(packetId(packet));
            case PUBREC ->
                    open.sender()
                            .onPubRec(
                                    packetId(packet),
                                    packet.variableHeader()
                                                    instanceof
                                                    MqttPubReplyMessageVariableHeader reply
                                            && reply.reasonCode() < 0);
            case PUBREL -> {
                open.receiver().onPubRel(packetId(packet));
                applyBackpressure(open.receiver());
            }
            case PUBCOMP -> open.sender().onPubComp(packetId(packet));
            case SUBSCRIBE ->
                    new SubscriptionRequests(this, open, writer)
                            .onSubscribe((MqttSubscribeMessage) packet);
            case UNSUBSCRIBE ->
                    new SubscriptionRequests(this, open, writer)
                            .onUnsubscribe((MqttUnsubscribeMessage) packet);
            case PINGREQ -> write(MqttMessage.PINGRESP);
            case DISCONNECT ->
                    onDisconnect(
                            open,
                            (MqttReasonCodeAndPropertiesVariableHeader) packet.variableHeader());
            default ->
                    throw new MqttProtocolException(
                            ReasonCode.PROTOCOL_ERROR, "Unexpected packet " + type);
        }
    }

    private static int packetId(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    private void onPublish(MqttSession open, MqttPublishMessage packet)
            throws MqttProtocolException {
        int qos = packet.fixedHeader().qosLevel().value();
        require(
                qos > 0 || !packet.fixedHeader().isDup(),
                "A QoS 0 message must not have the DUP flag");
        MqttReceiver receiver = open.receiver();
        if (qos > 0 && isVersion5() && receiver.unacknowledged() >= MqttSession.RECEIVE_MAXIMUM) {
            throw new MqttProtocolException(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "More than %d messages are unacknowledged"
                            .formatted(MqttSession.RECEIVE_MAXIMUM));
        }
        MqttPublishVariableHeader header = packet.variableHeader();
        PacketProperties properties =
                PacketProperties.ofMessage(header.properties(), MqttProperties.TOPIC_ALIAS);
        long ttlMs = properties.ttlMs();
        receiver.onPublish(
                Math.max(0, header.packetId()),
                new MqttApplicationMessage(
                        resolveTopic(
                                header.topicName(),
                                (int) properties.number(MqttProperties.TOPIC_ALIAS, -1)),
                        ByteBufUtil.getBytes(packet.payload()),
                        qos,
                        packet.fixedHeader().isRetain(),
                        ttlMs < 0
                                ? MqttApplicationMessage.NEVER
                                : listener().clock().wallMs() + ttlMs,
                        open.id(),
                        properties.toMessageProperties()));
        applyBackpressure(receiver);
    }

    private void applyBackpressure(MqttReceiver receiver) {
        if (receiver.isFull()) {
            await(receiver.whenIdle(), _ -> {});
        }
    }

    /// @param alias -1 for none
    private String resolveTopic(String topic, int alias) throws MqttProtocolException {
        if (alias < 0) {
            return ConnectRequest.checkTopic(topic);
        }
        if (alias == 0 || alias > MAX_TOPIC_ALIASES) {
            throw new MqttProtocolException(
                    ReasonCode.INVALID_TOPIC_ALIAS,
                    "The topic alias is %d, allowed: 1 to %d".formatted(alias, MAX_TOPIC_ALIASES));
        }
        if (topicAliases == null) {
            topicAliases = new String[MAX_TOPIC_ALIASES];
        }
        if (!topic.isEmpty()) {
            topicAliases[alias - 1] = ConnectRequest.checkTopic(topic);
        }
        require(topicAliases[alias - 1] != null, "The topic alias is not defined");
        return topicAliases[alias - 1];
    }

    private void onDisconnect(MqttSession open, MqttReasonCodeAndPropertiesVariableHeader header)
            throws MqttProtocolException {
        long expirySeconds =
                PacketProperties.of(
                                header.properties(),
                                MqttProperties.SESSION_EXPIRY_INTERVAL,
                                MqttProperties.REASON_STRING,
                                MqttProperties.SERVER_REFERENCE)
                        .number(MqttProperties.SESSION_EXPIRY_INTERVAL, open.expirySeconds());
        require(
                hasExpiry || expirySeconds == 0,
                "A session without an expiry interval cannot get one in DISCONNECT");
        open.setExpirySeconds(expirySeconds);
        if (header.reasonCode() == 0) {
            open.discardWill();
        }
        close();
    }

    void fail(ReasonCode code, ClientException error) {
        errorCode = code;
        fail(error);
    }

    @Override
    protected void onError(ClientException error) {
        ReasonCode code = errorCode == null ? ReasonCode.of(error) : errorCode;
        if (isAccepted) {
            writer.sendDisconnect(code, error);
        } else {
            writer.sendRefusal(code, error);
        }
    }

    @Override
    protected void onHeartbeatTimeout() {
        fail(
                ReasonCode.KEEP_ALIVE_TIMEOUT,
                new ClientException(
                        ClientErrors.Kind.INVALID, "No packet arrived within the keep-alive time"));
    }

    @Override
    protected void beforeFlush() {
        if (session != null) {
            session.onWritable();
        }
    }

    @Override
    protected boolean hasBufferedOutput() {
        return session != null && session.hasWaitingDeliveries();
    }

    /// The session's next connection may already wait, and would get later messages before the unacked ones.
    @Override
    protected void stopConsumers() {}

    @Override
    protected void checkPermissions() throws ClientException {
        if (session != null) {
            session.checkPermissions();
        }
    }

    @Override
    protected void onClosing() {
        if (session != null) {
            await(session.close(), _ -> {});
        }
    }

    @Override
    protected long waitingDeliveryBytes() {
        return session == null ? 0 : session.sender().waitingLargeBytes();
    }
}
