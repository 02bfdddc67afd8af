package io.mainstay.server.migrate.planner;

import io.mainstay.common.NamespaceName;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.ArrayList;
import java.util.List;

/// Finds the servers that an application uses without any property: a starter alone connects to its default address.
final class StarterClientFinder {
    /// @param prefix of the properties with which an application configures or disables the client
    private record Starter(Middleware server, String artifactRegex, String prefix) {}

    private static final List<Starter> STARTERS =
            List.of(
                    new Starter(
                            Middleware.NACOS,
                            "spring-cloud-starter-alibaba-nacos-discovery",
                            "spring.cloud.nacos"),
                    new Starter(
                            Middleware.EUREKA,
                            "spring-cloud-starter-netflix-eureka-client",
                            "eureka.client"),
                    new Starter(
                            Middleware.CONSUL,
                            "spring-cloud-starter-consul.*",
                            "spring.cloud.consul"),
                    new Starter(
                            Middleware.REDIS,
                            "spring-boot-starter-data-redis(-reactive)?|redisson-spring-boot-starter",
                            "spring.data.redis"),
                    new Starter(
                            Middleware.RABBITMQ,
                            "spring-(boot-starter-amqp|cloud-starter-(bus-amqp|stream-rabbit)|cloud-stream-binder-rabbit)",
                            "spring.rabbitmq"),
                    new Starter(
                            Middleware.KAFKA,
                            "spring-(boot-starter-|cloud-starter-(bus|stream)-|cloud-stream-binder-)?kafka",
                            "spring.kafka"),
                    new Starter(
                            Middleware.ZOOKEEPER,
                            "spring-cloud-starter-zookeeper.*",
                            "spring.cloud.zookeeper"),
                    new Starter(
                            Middleware.ROCKETMQ,
                            "spring-cloud-starter-(bus|stream)-rocketmq|rocketmq-spring-boot-starter",
                            "rocketmq"),
                    new Starter(
                            Middleware.SEATA,
                            "spring-cloud-(starter-)?alibaba-seata|seata-spring-boot-starter",
                            "seata"));

    private StarterClientFinder() {}

    /// @param configured the clients of all applications. Beside those, an unconfigured starter is
    ///     usually unused, so it is only reported
    static List<MiddlewareClient> find(
            SpringApplication application, List<MiddlewareClient> configured, PlanDraft draft) {

        List<MiddlewareClient> clients = new ArrayList<>();
        for (Starter starter : STARTERS) {
            Middleware server = starter.server();
            List<String> users =
                    configured.stream()
                            .filter(client -> client.server() == server)
                            .map(MiddlewareClient::application)
                            .toList();
            if (application.has(starter.prefix())
                    || users.contains(application.name())
                    || !application.hasLibrary(starter.artifactRegex())) {
                continue;
            }
            if (users.isEmpty() && application.unreadSources().isEmpty()) {
                draft.report.add(
                        MigrationReport.Section.MANUAL,
                        "Check that no code sets another address or a login for %s. The plan assumes the defaults, because there is only a starter in"
                                .formatted(server.title),
                        application.name());
                clients.add(
                        new MiddlewareClient(
                                server,
                                application.name(),
                                application.launch().isInContainer(),
                                "localhost",
                                server.defaultPort,
                                "",
                                "",
                                server.hasVhosts() ? "/" : NamespaceName.DEFAULT));
            } else {
                draft.report.add(
                        MigrationReport.Section.MANUAL,
                        "Check the address and login of %s, which are in no file that was read, for"
                                .formatted(server.title),
                        application.name());
            }
        }
        return clients;
    }
}
