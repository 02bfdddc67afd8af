package io.mainstay.it.system;

import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.memory.Stall;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/// The ways to overload each head, and the operations that may suffer from that. All other
/// operations of the system test's loads must continue.
enum OverloadRow {
    HTTP("http", null, "GATEWAY writes"),
    EUREKA("eureka", StoreKind.INSTANCES, "(EUREKA|STREAMING|NACOS_NAMING|CONSUL_SERVICES).*"),
    GRPC("grpc", null, "STREAMING.*"),
    SPRING_CONFIG("spring-config", null, "SPRING_CONFIG.*"),
    APOLLO("apollo", null, "APOLLO.*"),
    CONSUL("consul", null, "CONSUL.*"),
    DNS("dns", null, ""),
    AMQP("amqp", null, "(AMQP|FAN_OUT).*"),
    OPENWIRE("openwire", null, "(JMS|FAN_OUT).*"),
    STOMP("stomp", null, "FAN_OUT.*"),
    MQTT("mqtt", StoreKind.MQTT, "FAN_OUT.*"),
    GATEWAY("gateway", null, "GATEWAY.*"),
    RABBITMQ("rabbitmq", null, ""),
    RABBITMQ_METRICS("rabbitmq-metrics", null, ""),
    KAFKA("kafka", null, "KAFKA.*"),
    ROCKETMQ("rocketmq", null, "ROCKETMQ_[45].*"),
    ROCKETMQ_GRPC("rocketmq-grpc", null, "ROCKETMQ_GRPC.*"),
    ZOOKEEPER("zookeeper", StoreKind.ZNODES, "ZOOKEEPER.*"),
    ETCD("etcd", StoreKind.KV, "(ETCD|CONSUL).*"),
    REDIS("redis", StoreKind.KEYS, "REDIS.*"),
    DTM("dtm", null, "DTM.*"),
    DTM_GRPC("dtm-grpc", null, ""),
    SEATA("seata", null, "SEATA.*"),
    NACOS("nacos", StoreKind.DOCUMENTS, "(NACOS|SPRING_CONFIG|APOLLO).*");

    /// The id of one of the head's ports.
    final String listener;

    final @Nullable StoreKind store;
    private final String affected;

    OverloadRow(String listener, @Nullable StoreKind store, String affected) {
        this.listener = listener;
        this.store = store;
        this.affected = affected;
    }

    List<Stall> stalls() {
        return Arrays.stream(Stall.values())
                .filter(stall -> stall.head().equals(listener))
                .toList();
    }

    /// @param operation as in [RunningLoads#progress]
    boolean affects(String operation) {
        return operation.matches(affected);
    }
}
