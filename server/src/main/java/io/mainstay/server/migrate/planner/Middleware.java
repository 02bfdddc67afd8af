package io.mainstay.server.migrate.planner;

import java.util.List;
import java.util.stream.Stream;

/// A server that a plan replaces.
enum Middleware {
    NACOS("Nacos", "nacos", 8848, "nacos(-server.*)?", "nacos-(server|console|naming)", ""),
    EUREKA("Eureka", "eureka", 8761, "eureka(-?server)?", ".*eureka-server", ""),
    CONFIG_SERVER("Config Server", "spring-config", 8888, "", "spring-cloud-config-server", ""),
    REDIS("Redis", "redis", 6379, "redis|valkey", "", "(redis|valkey).*\\.conf"),
    RABBITMQ(
            "RabbitMQ",
            "amqp",
            5672,
            "rabbitmq(-delayed.*)?",
            "",
            "rabbitmq\\.conf|(rabbit.*)?definitions\\.json"),
    ROCKETMQ(
            "RocketMQ",
            "rocketmq",
            9876,
            "rocketmq(-namesrv|-broker)?",
            "",
            "broker.*\\.conf|plain_acl\\.yml"),
    KAFKA("Kafka", "kafka", 9092, "(cp-)?kafka(-native)?", "", ""),
    ZOOKEEPER("ZooKeeper", "zookeeper", 2181, "(cp-)?zookeeper", "", "zoo\\.cfg"),
    CONSUL("Consul", "consul", 8500, "consul", "", "consul.*\\.hcl"),
    ETCD("etcd", "etcd", 2379, "etcd", "", "etcd\\.conf(\\.ya?ml)?"),
    ACTIVEMQ("ActiveMQ", "openwire", 61616, "activemq(-classic)?", "", "activemq\\.xml"),
    SEATA("Seata", "seata", 8091, "seata-server", "", "");

    final String title;
    final String listener;
    final int defaultPort;

    /// Matches the names of its configuration files.
    final String fileRegex;

    private final String imageRegex;

    /// Matches a dependency that makes an application this server.
    private final String dependencyRegex;

    Middleware(
            String title,
            String listener,
            int defaultPort,
            String imageRegex,
            String dependencyRegex,
            String fileRegex) {
        this.title = title;
        this.listener = listener;
        this.defaultPort = defaultPort;
        this.imageRegex = imageRegex;
        this.dependencyRegex = dependencyRegex;
        this.fileRegex = fileRegex;
    }

    static List<Middleware> ofImage(String image) {
        String name = image.substring(image.lastIndexOf('/') + 1);
        return Stream.of(values())
                .filter(each -> !name.isEmpty() && name.matches(each.imageRegex))
                .toList();
    }

    static List<Middleware> ofDependencies(List<String> artifacts) {
        return Stream.of(values())
                .filter(each -> artifacts.stream().anyMatch(each::isServerLibrary))
                .toList();
    }

    private boolean isServerLibrary(String artifact) {
        return !artifact.isEmpty() && artifact.matches(dependencyRegex);
    }

    String portKey() {
        return listener + ".port";
    }

    boolean hasVhosts() {
        return this == RABBITMQ || this == ACTIVEMQ;
    }
}
