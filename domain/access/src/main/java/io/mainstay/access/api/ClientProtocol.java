package io.mainstay.access.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Since;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;

/// A protocol that clients log in to, on any of its ports.
public enum ClientProtocol implements NumberedEnum {
    /// The admin API, console and metrics.
    HTTP(1),
    EUREKA(2),
    /// The registry's streaming protocol.
    GRPC(3),
    /// AMQP 0-9-1 and 1.0.
    AMQP(4),
    /// RabbitMQ's management API.
    RABBITMQ(5),
    RABBITMQ_METRICS(6),
    KAFKA(7),
    ZOOKEEPER(8),
    /// dtm's API, over HTTP and gRPC.
    DTM(9),
    SEATA(10),
    /// Nacos's API, over HTTP and gRPC.
    NACOS(11),
    /// Redis's protocol, also on the Sentinel port.
    REDIS(16),
    /// Spring Cloud Config Server's API.
    SPRING_CONFIG(12),
    APOLLO(13),
    /// Consul's HTTP API.
    @Since(6)
    CONSUL(22),
    /// RocketMQ's remoting protocol.
    ROCKETMQ(14),
    /// ActiveMQ's protocol for JMS.
    OPENWIRE(18),
    /// Over TCP and WebSocket.
    STOMP(19),
    /// Over TCP and WebSocket.
    MQTT(20),
    /// etcd's v3 API, over gRPC and JSON.
    @Since(6)
    ETCD(21);

    private final int number;

    ClientProtocol(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Returns the name used in commands, responses and metrics.
    public String externalName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the protocol with that [#externalName], or `null`.
    public static @Nullable ClientProtocol of(String externalName) {
        for (ClientProtocol protocol : values()) {
            if (protocol.externalName().equals(externalName)) {
                return protocol;
            }
        }
        return null;
    }

    /// Returns the protocol of a listener or of its connections, such as `amqps` or `dtm-grpc`; `null` if it has no logins.
    public static @Nullable ClientProtocol ofListener(String name) {
        return Arrays.stream(values())
                .filter(protocol -> name.startsWith(protocol.externalName()))
                .max(Comparator.comparingInt(protocol -> protocol.externalName().length()))
                .orElse(null);
    }
}
