package io.mainstay.testkit;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The addresses of a real node that a test has started, in its own JVM or in the test's JVM.
public abstract class TestNode implements AutoCloseable {
    private static final List<String> LISTENERS =
            List.of(
                    "http",
                    "eureka",
                    "grpc",
                    "amqp",
                    "amqps",
                    "rabbitmq",
                    "zookeeper",
                    "etcd",
                    "redis",
                    "redis-sentinel",
                    "consul",
                    "dns",
                    "openwire",
                    "stomp",
                    "stomp-ws",
                    "mqtt",
                    "mqtt-ws",
                    "dtm",
                    "dtm-grpc",
                    "kafka",
                    "kafka-tls",
                    "rocketmq",
                    "rocketmq-broker",
                    "rocketmq-grpc",
                    "seata");

    private static final int NACOS_GRPC_OFFSET = 1_000;

    private final String scheme;
    private final String address;

    /// By listener. A port is reserved before the first start, and is 0 if the node did not open it.
    private final Map<String, Integer> ports = new LinkedHashMap<>();

    /// The ports for listeners that only a later start opens, as after an upgrade.
    private final Map<String, Integer> reserved;

    /// @param settings the node's `key=value` pairs
    protected TestNode(List<String> settings) {
        scheme =
                settings.stream().anyMatch(s -> s.startsWith("tls.certificate="))
                        ? "https"
                        : "http";
        address =
                settings.stream()
                        .filter(s -> s.startsWith("bind="))
                        .map(s -> s.substring("bind=".length()))
                        .findFirst()
                        .orElse("127.0.0.1");
        LISTENERS.forEach(listener -> ports.put(listener, ReservedPorts.reserve()));
        ports.put("nacos", ReservedPorts.reservePair(NACOS_GRPC_OFFSET));
        reserved = Map.copyOf(ports);
    }

    /// Returns the `key=value` pairs that let the system choose the port of every listener.
    public static List<String> anyPorts() {
        return Stream.concat(
                        LISTENERS.stream(), Stream.of("nacos", "rabbitmq-metrics", "zookeeper-tls"))
                .map(listener -> listener + ".port=0")
                .toList();
    }

    /// Returns the `key=value` pairs that move every listener off its default port.
    protected final List<String> portSettings() {
        List<String> settings = new ArrayList<>();
        ports.forEach(
                (listener, port) ->
                        settings.add(
                                listener + ".port=" + (port == 0 ? reserved.get(listener) : port)));
        settings.add("rabbitmq-metrics.port=0");
        settings.add("zookeeper-tls.port=0");
        return settings;
    }

    /// Returns the setting for the smallest journal segments if `data` is a new directory. A node
    /// zero-fills three segments at its first start, and later starts keep their size.
    protected static List<String> smallSegmentsIfNew(Path data) {
        return Files.exists(data) ? List.of() : List.of("journal.segment-bytes=16MiB");
    }

    /// Returns settings for thread pools, which a small machine would not get by default, unless
    /// `settings` has its own.
    protected static List<String> threadPoolsUnlessSet(List<String> settings) {
        return settings.stream().anyMatch(setting -> setting.startsWith("threads."))
                ? List.of()
                : List.of("threads.data-shards=3", "threads.peer-links=2");
    }

    /// Records the ports that the started node has opened.
    ///
    /// @param urlOfListener returns an empty string for a listener that is not open
    protected final void onReady(Function<String, String> urlOfListener) {
        for (String required : List.of("http", "eureka", "grpc")) {
            if (urlOfListener.apply(required).isEmpty()) {
                throw new IllegalStateException("the node has no address of '" + required + "'");
            }
        }
        ports.replaceAll((listener, _) -> portOf(urlOfListener.apply(listener)));
    }

    private static int portOf(String url) {
        return url.isEmpty()
                ? 0
                : URI.create(url.contains("://") ? url : "http://" + url).getPort();
    }

    /// Port of a listener on loopback; 0 if the node does not listen there.
    public int port(String listener) {
        return ports.getOrDefault(listener, 0);
    }

    /// Returns the value for `eureka.client.serviceUrl.defaultZone`, with a trailing slash.
    public String eurekaUrl() {
        return scheme + "://" + address + ":" + port("eureka") + "/eureka/";
    }

    /// Like [#eurekaUrl()], with credentials in the form that Eureka clients accept.
    public String eurekaUrl(String user, String password) {
        return "%s://%s:%s@%s:%d/eureka/"
                .formatted(scheme, user, password, address, port("eureka"));
    }

    /// Returns the base URL of the admin API and the console, without a trailing slash.
    public String httpUrl() {
        return scheme + "://" + address + ":" + port("http");
    }

    /// Returns the address for clients: `127.0.0.1` unless `bind` is set.
    public String address() {
        return address;
    }

    /// Port of the streaming protocol on loopback.
    public int grpcPort() {
        return port("grpc");
    }

    /// Port of AMQP on loopback; 0 if the node does not listen there.
    public int amqpPort() {
        return port("amqp");
    }

    /// Port of AMQP over TLS on loopback; 0 if the node does not listen there.
    public int amqpsPort() {
        return port("amqps");
    }

    /// Port of RabbitMQ's management API on loopback; 0 if the node does not listen there.
    public int managementPort() {
        return port("rabbitmq");
    }

    /// Port of ZooKeeper's protocol on loopback; 0 if the node does not listen there.
    public int zooKeeperPort() {
        return port("zookeeper");
    }

    /// Port of Redis's protocol on loopback; 0 if the node does not listen there.
    public int redisPort() {
        return port("redis");
    }

    /// Port of Redis Sentinel's protocol on loopback; 0 if the node does not listen there.
    public int sentinelPort() {
        return port("redis-sentinel");
    }

    /// Port of dtm's API on loopback; 0 if the node does not listen there.
    public int dtmPort() {
        return port("dtm");
    }

    /// Port of dtm's gRPC service on loopback; 0 if the node does not listen there.
    public int dtmGrpcPort() {
        return port("dtm-grpc");
    }

    /// Port of Kafka's protocol on loopback; 0 if the node does not listen there.
    public int kafkaPort() {
        return port("kafka");
    }

    /// Port of Kafka's protocol over TLS on loopback; 0 if the node does not listen there.
    public int kafkaTlsPort() {
        return port("kafka-tls");
    }

    /// Returns the value for a RocketMQ client's `namesrvAddr`.
    public String rocketMqAddress() {
        return address + ":" + port("rocketmq");
    }

    /// Port of Seata's protocol on loopback; 0 if the node does not listen there.
    public int seataPort() {
        return port("seata");
    }

    /// Port of Nacos's HTTP API; gRPC is 1000 above it. 0 if the node does not listen there.
    public int nacosPort() {
        return port("nacos");
    }

    /// Returns the value for a Nacos client's `serverAddr`.
    public String nacosAddress() {
        return address + ":" + nacosPort();
    }

    /// Returns the endpoint for a RocketMQ gRPC client; needs `rocketmq-grpc.enabled`.
    public String rocketMqGrpcAddress() {
        return address + ":" + port("rocketmq-grpc");
    }

    /// Stops the node gracefully.
    @Override
    public abstract void close();
}
