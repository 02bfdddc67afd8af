package io.mainstay.head.mqtt;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.messaging.MessagingHeadFactory;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.messaging.MessagingPorts;
import io.mainstay.head.tcp.WebSocketEndpoint;
import io.mainstay.messaging.mqtt.MqttService;

import java.io.IOException;
import java.util.List;

/// Declares MQTT's ports and starts its listeners.
public final class MqttHeadFactory extends MessagingHeadFactory {
    private static final Setting ORIGINS =
            WebSocketEndpoint.originsSetting(MessagingPorts.MQTT_WS.id());

    @Override
    public List<HeadPort> ports() {
        return List.of(MessagingPorts.MQTT, MessagingPorts.MQTT_WS);
    }

    @Override
    public List<Setting> settings() {
        return List.of(ORIGINS);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        MessagingListener listener = MessagingListener.of(context, ClientProtocol.MQTT);
        MqttService service = context.services().get(MqttService.class);
        var webSocket =
                new WebSocketEndpoint(
                        List.of("/ws", "/mqtt", "/"),
                        List.of("mqtt", "mqttv3.1"),
                        context.settings().list(ORIGINS.key()),
                        MqttConnection.maxPacketBytes(listener)
                                + MqttFrameDecoder.MAX_CONTROL_BYTES,
                        false);
        return listen(
                context,
                listener,
                port -> {
                    MqttConnection connection = new MqttConnection(listener, service);
                    return port.equals(MessagingPorts.MQTT_WS)
                            ? webSocket.wrap(connection)
                            : connection;
                });
    }
}
