package io.mainstay.head.rabbitmq;

import java.util.List;

/// Lists of what RabbitMQ's plug-ins for shovels and federation do. They run at a RabbitMQ and never here, so there is nothing in them: tools that ask for
/// everything go on.
final class RabbitPluginCalls {

    private RabbitPluginCalls() {}

    static List<ManagementRoute> routes() {
        String shovels = "/api/shovels";
        String links = "/api/federation-links";
        return List.of(
                emptyList(shovels), emptyList(shovels + "/{vhost}"), emptyList(links), emptyList(links + "/{vhost}"));
    }

    private static ManagementRoute emptyList(String path) {
        return ManagementRoute.get(path, RequiredUserTag.MONITORING, request -> request.respondList(List.of()));
    }
}
