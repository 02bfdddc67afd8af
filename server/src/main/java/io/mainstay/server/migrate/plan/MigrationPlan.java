package io.mainstay.server.migrate.plan;

import io.mainstay.access.api.WeakPasswords;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;

import java.util.List;
import java.util.SortedMap;

/// The settings and resources that a system needs on a node. It contains passwords, and refers to no
/// file of the project. The names of the components are the fields of the [PlanFile].
///
/// @param settings node settings by key
/// @param anonymousListeners the namespace of each listener whose clients have no credentials
/// @param definitions RabbitMQ definitions, as JSON
/// @param redisMaxBytes 0 keeps the automatic limit
/// @param redisEviction the policy of all databases; empty keeps the default
/// @param redisEvents the classes of `notify-keyspace-events`
public record MigrationPlan(
        int version,
        SortedMap<String, String> settings,
        boolean allowWeakPasswords,
        List<PlannedUser> users,
        SortedMap<String, String> anonymousListeners,
        List<PlannedNamespace> namespaces,
        List<String> vhosts,
        List<String> definitions,
        long redisMaxBytes,
        String redisEviction,
        String redisEvents,
        List<PlannedDocument> documents,
        SortedMap<String, String> consulKeys,
        List<PlannedRoutes> routes) {
    public static final int VERSION = 1;

    /// @param isService whether the user needs more than queues
    /// @param hasAccessKey whether its name and password are also a RocketMQ access key
    /// @param vhosts the virtual hosts in which it gets all permissions
    public record PlannedUser(
            String name,
            String password,
            boolean isService,
            boolean hasAccessKey,
            List<String> vhosts) {
        @Override
        public String toString() {
            return name;
        }
    }

    public record PlannedNamespace(String name, String title, String description) {}

    public record PlannedDocument(DocumentKey key, DocumentMetadata metadata, String content) {}

    /// @param content a route file in YAML
    public record PlannedRoutes(String file, String namespace, List<String> ids, String content) {}

    /// Returns whether the plan may create users, of which the first must be an admin.
    public boolean needsAdmin() {
        return !users.isEmpty() || !definitions.isEmpty();
    }

    /// Returns a name for the first admin that no application uses.
    public String adminName() {
        boolean isTaken =
                users.stream().anyMatch(user -> user.name().equals("admin"))
                        || definitions.stream()
                                .anyMatch(json -> json.contains("\"name\":\"admin\""));
        return isTaken ? "mainstay-admin" : "admin";
    }

    public List<String> usersWithWeakPasswords() {
        return users.stream()
                .filter(user -> WeakPasswords.isWeak(user.name(), user.password()))
                .map(PlannedUser::name)
                .toList();
    }

    @Override
    public String toString() {
        return "MigrationPlan[users=" + users + "]";
    }
}
