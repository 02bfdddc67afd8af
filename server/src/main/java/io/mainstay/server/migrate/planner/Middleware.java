package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.migrate.project.ComposeService;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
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
    KAFKA(
            "Kafka",
            "kafka",
            9092,
            "(cp-(enterprise-)?)?kafka(-native)?|cp-server|confluent-local",
            "",
            "server\\.properties"),
    ZOOKEEPER("ZooKeeper", "zookeeper", 2181, "(cp-)?zookeeper", "", "zoo\\.cfg"),
    CONSUL("Consul", "consul", 8500, "consul", "", "consul.*\\.hcl"),
    ETCD("etcd", "etcd", 2379, "etcd", "", "etcd\\.conf(\\.ya?ml)?"),
    ACTIVEMQ("ActiveMQ", "openwire", 61616, "activemq(-classic)?", "", "activemq\\.xml"),
    SEATA("Seata", "seata", 8091, "seata-server", "", "");

    /// The distance of Nacos's gRPC port from its main one.
    static final int NACOS_GRPC_OFFSET = 1_000;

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

    /// Returns the kind that an option names.
    ///
    /// @param alternative what else the option allows, for the error message
    static Middleware ofOption(String option, String name, String alternative) {
        return Stream.of(values())
                .filter(each -> each.optionName().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new CliException(
                                        ExitCode.USAGE,
                                        "%s names '%s', allowed: %s%s"
                                                .formatted(
                                                        option,
                                                        name,
                                                        Stream.of(values())
                                                                .map(Middleware::optionName)
                                                                .collect(Collectors.joining(", ")),
                                                        alternative)));
    }

    String optionName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns whether a service has a variable that only this server takes, or its well-known port.
    boolean isSuggestedBy(ComposeService service) {
        String variables =
                switch (this) {
                    case KAFKA ->
                            "KAFKA_(CFG_)?(ADVERTISED_.*|BROKER_ID|NODE_ID|PROCESS_ROLES|LOG_RETENTION_.*)";
                    case ZOOKEEPER -> "ZOOKEEPER_(CLIENT_PORT|TICK_TIME)|ZOO_MY_ID";
                    case RABBITMQ -> "RABBITMQ_ERLANG_COOKIE";
                    case REDIS -> "REDIS_ARGS|REDIS_REPLICATION_MODE";
                    case ETCD -> "ETCD_LISTEN_CLIENT_URLS";
                    default -> "";
                };
        // Applications often listen on the ports of the other two.
        return service.environment().keySet().stream().anyMatch(name -> name.matches(variables))
                || (this != CONFIG_SERVER
                        && this != SEATA
                        && service.publishedPorts().containsValue(defaultPort));
    }

    /// Returns whether clients write data under names of their choice.
    boolean storesData() {
        return this != NACOS && this != EUREKA && this != CONFIG_SERVER && this != SEATA;
    }

    String portKey() {
        return listener + ".port";
    }

    boolean hasVhosts() {
        return this == RABBITMQ || this == ACTIVEMQ;
    }
}
