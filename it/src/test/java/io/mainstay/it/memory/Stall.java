package io.mainstay.it.memory;

import io.mainstay.it.etcd.EtcdJsonClient;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The ways in which clients hold a node's buffers: they send these bytes, and then neither send
/// nor read. Most kinds alone ask for at least half of a 256 MiB heap. The reads are of the values
/// of [FullStores].
public enum Stall {
    HTTP_BODIES("eureka", 130),
    EUREKA_FETCHES("eureka", 50),
    NACOS_READS("nacos", 50),
    KAFKA_REQUESTS("kafka", 10),
    KAFKA_SMALL_REQUESTS("kafka", 200),
    ROCKETMQ_REQUESTS("rocketmq-broker", 40),
    REDIS_TRANSACTIONS("redis", 10),
    REDIS_READS("redis", 10),
    STOMP_TRANSACTIONS("stomp", 10),
    STOMP_MESSAGES("stomp", 10),
    MQTT_MESSAGES("mqtt", 10),
    ZOOKEEPER_READS("zookeeper", 10),
    ETCD_BODIES("etcd", 130),
    ETCD_READS("etcd", 50),
    ETCD_FRAMES("etcd", 500),
    ETCD_HELLOS("etcd", 500),
    AMQP_CONSUMERS("amqp", 40),
    AMQP_SHARED_CONSUMERS("amqp", 40),
    AMQP_FAN_OUT("amqp", 1),
    AMQP_MESSAGES("amqp", 10),
    AMQP_TRANSACTIONS("amqp", 10),
    OPENWIRE_FRAMES("openwire", 200),
    SEATA_FRAMES("seata", 40),
    ADMIN_BODIES("http", 130),
    NACOS_BODIES("nacos", 130),
    DTM_BODIES("dtm", 130),
    RABBITMQ_BODIES("rabbitmq", 130),
    METRICS_HEADERS("rabbitmq-metrics", 500),
    SPRING_CONFIG_HEADERS("spring-config", 500),
    APOLLO_HEADERS("apollo", 500),
    CONSUL_BODIES("consul", 130),
    CONSUL_QUERIES("consul", 500),
    DNS_QUERIES("dns", 100),
    GATEWAY_HEADERS("gateway", 500),
    GRPC_FRAMES("grpc", 500),
    NACOS_FRAMES("nacos-grpc", 500),
    DTM_FRAMES("dtm-grpc", 500),
    ROCKETMQ_FRAMES("rocketmq-grpc", 500);

    private static final int MIB = 1 << 20;
    private static final String STOMP_CONNECT =
            "CONNECT\naccept-version:1.2\nhost:/\nlogin:guest\npasscode:guest\n\n\0";

    final String listener;
    final int connections;

    Stall(String listener, int connections) {
        this.listener = listener;
        this.connections = connections;
    }

    /// Returns the main port of the listener's head.
    public String head() {
        return switch (listener) {
            case "rocketmq-broker" -> "rocketmq";
            case "nacos-grpc" -> "nacos";
            default -> listener;
        };
    }

    /// Whether [#request] depends on the connection.
    boolean isNumbered() {
        return this == AMQP_SHARED_CONSUMERS;
    }

    byte[] request(int connection) {
        String mebibyte = "x".repeat(MIB);
        return switch (this) {
            case HTTP_BODIES -> incompleteBody("POST /eureka/apps/A");
            case ADMIN_BODIES -> incompleteBody("PUT /api/v1/documents/G/stalled");
            case NACOS_BODIES -> incompleteBody("POST /nacos/v1/cs/configs");
            case CONSUL_BODIES -> incompleteBody("PUT /v1/txn");
            case CONSUL_QUERIES ->
                    ascii(
                            "GET /v1/kv/stalled?index=999999999 HTTP/1.1\r\nHost: localhost\r\n"
                                    + "a: b\r\n".repeat(1_000)
                                    + "\r\n");
            // Queries for the SOA record.
            case DNS_QUERIES ->
                    ascii("\0\30\0\7\0\0\0\1\0\0\0\0\0\0\6consul\0\0\6\0\1".repeat(2_000));
            case DTM_BODIES -> incompleteBody("POST /api/dtmsvr/submit");
            case RABBITMQ_BODIES -> incompleteBody("POST /api/definitions");
            case METRICS_HEADERS, SPRING_CONFIG_HEADERS, APOLLO_HEADERS, GATEWAY_HEADERS ->
                    ascii("GET / HTTP/1.1\r\nHost: localhost\r\n" + "a: b\r\n".repeat(1_000));
            // The preface, empty settings, and most of a HEADERS frame.
            case GRPC_FRAMES, ETCD_FRAMES, NACOS_FRAMES, DTM_FRAMES, ROCKETMQ_FRAMES ->
                    ascii(
                            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
                                    + "\0\0\0\4\0\0\0\0\0"
                                    + "\0\77\0\1\4\0\0\0\1"
                                    + "x".repeat(16_000));
            case AMQP_CONSUMERS -> new AmqpBytes().open().consumeFanOut().toArray();
            case AMQP_SHARED_CONSUMERS ->
                    new AmqpBytes()
                            .open()
                            .declareShared("stalled-" + connection)
                            .consume("stalled-" + connection)
                            .toArray();
            case AMQP_FAN_OUT ->
                    new AmqpBytes().open().publish("amq.fanout", 3, 8 * MIB, 8 * MIB).toArray();
            case AMQP_MESSAGES ->
                    new AmqpBytes().open().publish("amq.fanout", 1, 16 * MIB, 15 * MIB).toArray();
            case AMQP_TRANSACTIONS ->
                    new AmqpBytes()
                            .open()
                            .beginTransaction()
                            .publish("amq.fanout", 15, MIB, MIB)
                            .toArray();
            case OPENWIRE_FRAMES -> ByteBuffer.allocate(MIB).putInt(MIB).array();
            case SEATA_FRAMES ->
                    ByteBuffer.allocate(4 * MIB).put(ascii("\332\332\1")).putInt(5 * MIB).array();
            case EUREKA_FETCHES -> get("/eureka/apps", 1);
            case NACOS_READS -> get("/nacos/v1/cs/configs?group=G&dataId=large-0", 200);
            case KAFKA_REQUESTS -> ByteBuffer.allocate(15 * MIB).putInt(16 * MIB).array();
            case KAFKA_SMALL_REQUESTS -> ByteBuffer.allocate(MIB).putInt(MIB).array();
            case ROCKETMQ_REQUESTS -> ByteBuffer.allocate(4 * MIB).putInt(4 * MIB).array();
            case REDIS_TRANSACTIONS ->
                    ascii(
                            "MULTI\r\n"
                                    + ("*2\r\n$3\r\nGET\r\n$1048576\r\n" + mebibyte + "\r\n")
                                            .repeat(15));
            case REDIS_READS -> ascii("GET large-0\r\n".repeat(600));
            case STOMP_TRANSACTIONS ->
                    ascii(
                            STOMP_CONNECT
                                    + "BEGIN\ntransaction:t\n\n\0"
                                    + ("SEND\ndestination:/queue/stalled\ntransaction:t\n\n"
                                                    + mebibyte
                                                    + "\0")
                                            .repeat(15));
            case STOMP_MESSAGES ->
                    ascii(
                            STOMP_CONNECT
                                    + "SEND\ndestination:/queue/stalled\ncontent-length:16000000\n\n"
                                    + mebibyte.repeat(15));
            // A CONNECT without a client id, and a PUBLISH of 15 MiB.
            case MQTT_MESSAGES ->
                    ascii(
                            "\20\14\0\4MQTT\4\2\0\0\0\0"
                                    + "\60\200\200\300\7\0\1t"
                                    + mebibyte.repeat(14));
            case ETCD_BODIES -> incompleteBody("POST /v3/kv/put");
            case ETCD_READS -> etcdRead();
            // Most of a TLS record.
            case ETCD_HELLOS -> ascii("\26\3\1\100\0" + "x".repeat(16_000));
            case ZOOKEEPER_READS -> zooKeeperReads();
        };
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] incompleteBody(String request) {
        return ascii(
                request
                        + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 1048576\r\n\r\n"
                        + "x".repeat(MIB - 1));
    }

    private static byte[] etcdRead() {
        String body = EtcdJsonClient.json("{'key':<large->,'range_end':<large.>,'limit':200}");
        return ascii(
                "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body);
    }

    private static byte[] get(String path, int times) {
        return ascii(("GET " + path + " HTTP/1.1\r\nHost: h\r\n\r\n").repeat(times));
    }

    /// A `ConnectRequest`, and many `getData`.
    private static byte[] zooKeeperReads() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(
                ByteBuffer.allocate(49)
                        .putInt(45)
                        .putInt(0)
                        .putLong(0)
                        .putInt(40_000)
                        .putLong(0)
                        .putInt(16)
                        .array());
        byte[] path = ascii("/large-0");
        for (int xid = 1; xid <= 600; xid++) {
            out.writeBytes(
                    ByteBuffer.allocate(17 + path.length)
                            .putInt(13 + path.length)
                            .putInt(xid)
                            .putInt(4)
                            .putInt(path.length)
                            .put(path)
                            .array());
        }
        return out.toByteArray();
    }
}
