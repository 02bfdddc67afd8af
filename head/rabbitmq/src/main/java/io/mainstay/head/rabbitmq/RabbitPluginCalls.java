package io.mainstay.head.rabbitmq;

import java.util.List;

/// Serves empty lists for RabbitMQ's shovel and federation plugins, which Mainstay does not run.
/// This lets tools that query every endpoint continue.
final class RabbitPluginCalls {

    private RabbitPluginCalls() {}

    static List<ManagementRoute> routes() {
        String shovels = "/api/shovels";
        String links = "/api/federation-links";
        return List.of(
                emptyList(shovels),
                emptyList(shovels + "/{vhost}"),
                emptyList(links),
                emptyList(links + "/{vhost}"));
    }

    private static ManagementRoute emptyList(String path) {
        return ManagementRoute.get(
                path, RequiredUserTag.MONITORING, request -> request.respondList(List.of()));
    }
}
