package io.mainstay.head.stomp;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.messaging.MessagingHeadFactory;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.messaging.MessagingPorts;
import io.mainstay.head.tcp.WebSocketEndpoint;
import io.mainstay.messaging.fanout.TopicFanout;

import java.io.IOException;
import java.util.List;

/// Declares the ports and settings of the STOMP server, and starts it.
public final class StompHeadFactory extends MessagingHeadFactory {
    private static final Setting ORIGINS =
            WebSocketEndpoint.originsSetting(MessagingPorts.STOMP_WS.id());
    private static final Setting HOST_NAMES =
            Setting.of(
                    Setting.Type.LIST,
                    "stomp.host-names",
                    "localhost",
                    "Values of the host header of CONNECT that name this server and not a virtual host. Like an IP address, they select the virtual host of the user's home namespace.");
    private static final Setting DIALECT =
            Setting.choice(
                    "stomp.dialect",
                    "rabbitmq",
                    List.of("rabbitmq", "activemq"),
                    "The broker whose behaviour STOMP clients get where the two conflict, such as for NACK, message ids, and commas and wildcards in destinations. Use the same value on all nodes.");

    @Override
    public List<HeadPort> ports() {
        return List.of(MessagingPorts.STOMP, MessagingPorts.STOMP_WS);
    }

    @Override
    public List<Setting> settings() {
        return List.of(DIALECT, HOST_NAMES, ORIGINS);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        MessagingListener listener = MessagingListener.of(context, ClientProtocol.STOMP);
        StompSharedState shared =
                new StompSharedState(
                        listener,
                        context.services().get(TopicFanout.class),
                        new StompMetrics(context.platform().memory()),
                        context.settings().list(HOST_NAMES.key()),
                        context.settings().text(DIALECT.key()).equals("activemq"),
                        "Mainstay/" + context.node().version());
        WebSocketEndpoint web =
                new WebSocketEndpoint(
                        List.of("/ws", "/stomp", "/"),
                        List.of("v12.stomp", "v11.stomp", "v10.stomp", "stomp"),
                        context.settings().list(ORIGINS.key()),
                        listener.messageMaxBytes() + 2 * StompFrameDecoder.MAX_HEADER_BYTES,
                        true);
        Head head =
                listen(
                        context,
                        listener,
                        port ->
                                port.equals(MessagingPorts.STOMP_WS)
                                        ? web.wrap(new StompConnection(shared, true))
                                        : new StompConnection(shared, false));
        shared.metrics().register(context.meters());
        return head;
    }
}
