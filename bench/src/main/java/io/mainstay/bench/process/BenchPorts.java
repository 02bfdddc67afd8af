package io.mainstay.bench.process;

import java.util.ArrayList;
import java.util.List;

/// Moves a node's listeners off their default ports. `ProtocolListsTest` checks that none is missing.
public final class BenchPorts {

    private static final List<String> LISTENERS =
            List.of(
                    "http",
                    "eureka",
                    "grpc",
                    "amqp",
                    "amqps",
                    "rabbitmq",
                    "rabbitmq-metrics",
                    "zookeeper",
                    "kafka",
                    "kafka-tls",
                    "dtm",
                    "dtm-grpc",
                    "nacos",
                    "rocketmq",
                    "rocketmq-broker",
                    "redis",
                    "redis-sentinel",
                    "openwire",
                    "stomp",
                    "stomp-ws",
                    "mqtt",
                    "mqtt-ws",
                    "seata");

    private BenchPorts() {}

    /// Returns arguments for `mainstay start`.
    public static List<String> anyFreePorts() {
        List<String> arguments = new ArrayList<>();
        for (String listener : LISTENERS) {
            arguments.addAll(List.of("-X", listener + ".port=0"));
        }
        return arguments;
    }
}
