package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.List;

/// Plans the refresh that a Config Server sends over Spring Cloud Bus.
///
/// The node sends it only through its own brokers, in the namespace of the documents.
final class BusPlanner {
    private static final String DESTINATION = "spring.cloud.bus.destination";

    private BusPlanner() {}

    /// @param clients the clients of the replaced servers
    static void plan(
            PlanDraft draft,
            SpringApplication server,
            List<SpringApplication> applications,
            List<MiddlewareClient> clients) {
        if (!isOnBus(server)) {
            return;
        }
        String source = draft.files.name(server.module());
        List<SpringApplication> listeners =
                applications.stream().filter(each -> isOnBus(each)).toList();
        List<String> unreached =
                listeners.stream()
                        .filter(each -> !isReached(each, clients))
                        .map(SpringApplication::name)
                        .distinct()
                        .toList();
        if (listeners.isEmpty() || !unreached.isEmpty()) {
            draft.report.addRisk(
                    "%s refreshes its clients over Spring Cloud Bus. The node reaches only those on its Kafka port or in its virtual host /, and the plan finds %s there. After a change of the configuration, call their /actuator/refresh instead"
                            .formatted(
                                    source,
                                    listeners.isEmpty()
                                            ? "none"
                                            : "none of " + String.join(", ", unreached)),
                    "no-bus-refresh");
        }
        if (listeners.stream().anyMatch(each -> isReached(each, clients))) {
            draft.set(
                    "spring-config.bus-destination",
                    server.valueOr("springCloudBus", DESTINATION),
                    source,
                    "Spring Cloud Bus");
            draft.report.add(
                    Section.MANUAL,
                    "Remove calls of /actuator/busrefresh on %s. The node has no such endpoint, and refreshes the applications after every change of a document"
                            .formatted(source));
        }
    }

    private static boolean isOnBus(SpringApplication application) {
        return application.hasLibrary("spring-cloud-(config-monitor|(starter-)?bus.*)")
                && !application.value("spring.cloud.bus.enabled").equalsIgnoreCase("false");
    }

    private static boolean isReached(
            SpringApplication application, List<MiddlewareClient> clients) {
        boolean hasAmqp = application.hasLibrary("spring-cloud-.*(bus-amqp|stream.*-rabbit)");
        boolean hasKafka = application.hasLibrary("spring-cloud-.*(bus|stream.*)-kafka");
        // With several binders, the addresses of the bus are not read.
        if (hasAmqp == hasKafka || application.has("spring.cloud.stream.binders")) {
            return false;
        }
        Middleware broker = hasAmqp ? Middleware.RABBITMQ : Middleware.KAFKA;
        return clients.stream()
                .filter(client -> client.application().equals(application.name()))
                .anyMatch(
                        client ->
                                client.server() == broker
                                        && (hasKafka || client.scope().equals("/")));
    }
}
