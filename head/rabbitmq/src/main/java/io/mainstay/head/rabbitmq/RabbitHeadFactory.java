package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.NodeStatus.Resources;
import io.mainstay.head.base.PeerNodeStats;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.service.MessagingTotals;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Configures the RabbitMQ management API and starts it with the node.
public final class RabbitHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort(
                    "rabbitmq", 15672, "RabbitMQ's management API", Encryption.WITH_CERTIFICATE);

    /// The version reported to clients and tools, which adapt their behaviour to it. This is the
    /// last RabbitMQ release series with all classic features.
    private static final String RABBIT_VERSION = "3.13.7";

    /// Real definition exports are large.
    private static final int MANAGEMENT_BODY_BYTES = 32 << 20;

    /// Maps the ports that RabbitMQ also has to its protocol names.
    private static final Map<String, String> PROTOCOLS =
            Map.of(
                    "amqp",
                    "amqp",
                    "amqps",
                    "amqp/ssl",
                    "stomp",
                    "stomp",
                    "stomp-ws",
                    "http/web-stomp",
                    "mqtt",
                    "mqtt",
                    "mqtt-ws",
                    "http/web-mqtt",
                    "rabbitmq",
                    "http",
                    "rabbitmq-metrics",
                    "http/prometheus");

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "a RabbitMQ broker";
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.MESSAGING;
    }

    /// Registers the services that the admin API needs, even if this port is disabled.
    @Override
    public void prepare(HeadContext context) {
        RabbitHeadConfig config = config(context);
        context.services().register(RabbitHeadConfig.class, config);
        LegacyManagementUsers.watch(
                context.services().get(AccessControl.class), context.platform());
        context.services()
                .register(
                        BrokerDefinitions.class,
                        RabbitDefinitions.of(
                                config,
                                context.services().get(Messaging.class),
                                context.services().get(AccessControl.class),
                                context.platform().clock()));
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        return RabbitHead.start(
                context.services().get(RabbitHeadConfig.class),
                context.services().get(Messaging.class),
                context.services().get(MessagingTotals.class),
                context.services().get(AccessControl.class),
                context.authenticator(ClientProtocol.RABBITMQ),
                () -> context.address("http"),
                context.platform().clock(),
                context.services()
                        .get(FeatureEventLoops.class)
                        .of(FeatureEventLoops.Feature.RABBITMQ));
    }

    private static RabbitHeadConfig config(HeadContext context) {
        long startedMs = context.platform().clock().wallMs();
        return new RabbitHeadConfig(
                WebServerConfig.of(context, PORT, MANAGEMENT_BODY_BYTES),
                context.loopback(),
                RabbitQueueJson.rabbitNodeName(context.node().id()),
                context.node().cluster(),
                RABBIT_VERSION,
                context.node().version(),
                context.settings().intValue("amqp.message-max-bytes"),
                context.settings().intValue("amqp.consumer-timeout-ms"),
                context.services().get(PublishAlarm.class)::reason,
                () -> nodeInfo(context, startedMs),
                () -> context.services().get(ClusterAdmin.class).checkLocalNodeSafeToStop(),
                context.services().get(PeerNodeStats.class));
    }

    private static RabbitNodeInfo nodeInfo(HeadContext context, long startedMs) {
        NodeStatus node = context.services().get(NodeStatus.class);
        Resources resources = node.resources();
        return new RabbitNodeInfo(
                startedMs,
                resources.memoryUsedBytes(),
                resources.memoryLimitBytes(),
                resources.memoryLow(),
                resources.diskFreeBytes(),
                resources.diskLimitBytes(),
                resources.diskLow(),
                node.isReady(),
                listeners(context),
                node.process(),
                context.settings().intValue("amqp.max-connections"),
                certificate(context.tls(), node.certificateExpiry()),
                node.peerAlarms());
    }

    private static RabbitNodeInfo.@Nullable Certificate certificate(
            @Nullable TlsKeyFiles tls, @Nullable Instant end) {
        return tls == null || end == null
                ? null
                : new RabbitNodeInfo.Certificate(tls.certificate().toString(), end.toEpochMilli());
    }

    private static List<RabbitNodeInfo.Listener> listeners(HeadContext context) {
        return context.endpoints().get().stream()
                .filter(endpoint -> PROTOCOLS.containsKey(endpoint.id()))
                .map(
                        endpoint ->
                                new RabbitNodeInfo.Listener(
                                        PROTOCOLS.getOrDefault(endpoint.id(), ""),
                                        endpoint.host(),
                                        endpoint.port(),
                                        endpoint.scheme().equals("https")
                                                || endpoint.scheme().equals("amqps")))
                .toList();
    }
}
