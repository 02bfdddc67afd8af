package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The admin API endpoint that lists the completion candidates of one kind.
///
/// @param path the path, including its query
/// @param nameField the JSON field of an item that holds its name
record CompletionEndpoint(String path, String nameField) {

    static @Nullable CompletionEndpoint of(String label, AdminCommand command) {
        String scope = command.scopeQuery();
        return switch (label) {
            // The default exchange uses the queue name as the routing key.
            case "QUEUE", "TARGET", "DESTINATION", "KEY" ->
                    new CompletionEndpoint("/messaging/queues" + scope, "name");
            case "EXCHANGE" -> new CompletionEndpoint("/messaging/exchanges" + scope, "name");
            case "POLICY" -> new CompletionEndpoint("/messaging/policies" + scope, "name");
            case "ROUTE" -> new CompletionEndpoint("/gateway/routes?", "id");
            case "DOCUMENT" -> new CompletionEndpoint("/documents" + scope, "name");
            case "VHOST" -> new CompletionEndpoint("/messaging/vhosts?", "name");
            case "USER", "NAME" -> new CompletionEndpoint("/users?", "name");
            case "NAMESPACE" -> new CompletionEndpoint("/registry/namespaces?", "namespace");
            case "SERVICE" -> new CompletionEndpoint("/registry/services" + scope, "service");
            case "ID" ->
                    command.idsPath().isEmpty()
                            ? null
                            : new CompletionEndpoint(
                                    command.idsPath(),
                                    command.idsPath().startsWith("/registry")
                                            ? "instanceId"
                                            : "id");
            default -> null;
        };
    }

    List<String> list(AdminClient client, String prefix) {
        // The `name` filter of connections does not search their ids.
        String query =
                path.startsWith("/messaging/connections")
                        ? ""
                        : "&page=1&pageSize=500&name=" + AdminClient.encodeSegment(prefix);
        List<String> names = new ArrayList<>();
        for (Object item : CliJson.list(client.get(path + query), "items")) {
            names.add(String.valueOf(CliJson.member(item, nameField)));
        }
        return names;
    }
}
