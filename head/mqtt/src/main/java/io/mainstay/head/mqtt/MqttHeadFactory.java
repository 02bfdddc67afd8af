package io.mainstay.head.mqtt;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.messaging.MessagingHeadFactory;
import io.mainstay.head.messaging.MessagingPorts;

import java.util.List;

/// Declares the protocol's ports.
public final class MqttHeadFactory extends MessagingHeadFactory {
    @Override
    public List<HeadPort> ports() {
        return List.of(MessagingPorts.MQTT, MessagingPorts.MQTT_WS);
    }

    @Override
    public Head start(HeadContext context) {
        return new Head() {
            @Override
            public List<Endpoint> endpoints() {
                return List.of();
            }

            @Override
            public void close() {}
        };
    }
}
