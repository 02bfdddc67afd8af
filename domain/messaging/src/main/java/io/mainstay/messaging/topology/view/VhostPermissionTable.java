package io.mainstay.messaging.topology.view;

import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.TopologyView.TopicPermissionView;
import io.mainstay.messaging.topology.rules.BoundedPattern;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The permissions and topic permissions of all users, with their patterns compiled. Immutable;
/// rebuilt on every permission change.
public final class VhostPermissionTable {

    public static final VhostPermissionTable NONE = new VhostPermissionTable(List.of(), List.of());

    /// The name that patterns are matched against for the default exchange, whose real name is
    /// empty.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    private final List<PermissionView> permissions;
    private final List<TopicPermissionView> topicPermissions;

    /// By user, then virtual host.
    private final Map<String, Map<String, CompiledPermission>> compiled = new HashMap<>();

    /// By user, virtual host, then exchange.
    private final Map<String, Map<String, Map<String, CompiledPermission>>> compiledTopics =
            new HashMap<>();

    /// @param permissions sorted
    /// @param topicPermissions sorted
    public VhostPermissionTable(
            Collection<PermissionView> permissions,
            Collection<TopicPermissionView> topicPermissions) {
        this.permissions = List.copyOf(permissions);
        this.topicPermissions = List.copyOf(topicPermissions);
        for (PermissionView each : this.permissions) {
            compiled.computeIfAbsent(each.user(), user -> new HashMap<>())
                    .put(each.vhost(), CompiledPermission.of(each));
        }
        for (TopicPermissionView each : this.topicPermissions) {
            compiledTopics
                    .computeIfAbsent(each.user(), user -> new HashMap<>())
                    .computeIfAbsent(each.vhost(), vhost -> new HashMap<>())
                    .put(each.exchange(), CompiledPermission.of(each));
        }
    }

    List<PermissionView> permissions() {
        return permissions;
    }

    List<TopicPermissionView> topicPermissions() {
        return topicPermissions;
    }

    @Nullable PermissionView permission(String user, String vhost) {
        CompiledPermission found = find(user, vhost);
        return found == null ? null : found.view;
    }

    private @Nullable CompiledPermission find(String user, String vhost) {
        Map<String, CompiledPermission> byVhost = compiled.get(user);
        return byVhost == null ? null : byVhost.get(vhost);
    }

    boolean isPermitted(String user, String vhost, Operation operation, String resource) {
        CompiledPermission found = find(user, vhost);
        return found != null
                && found.of(operation).isFoundIn(resource.isEmpty() ? DEFAULT_EXCHANGE : resource);
    }

    boolean isTopicPermitted(
            String user, String vhost, String exchange, Operation operation, String routingKey) {
        Map<String, Map<String, CompiledPermission>> byVhost = compiledTopics.get(user);
        Map<String, CompiledPermission> byExchange = byVhost == null ? null : byVhost.get(vhost);
        CompiledPermission found = byExchange == null ? null : byExchange.get(exchange);
        return found == null || found.of(operation).isFoundIn(routingKey);
    }

    private record CompiledPermission(
            @Nullable PermissionView view,
            BoundedPattern configure,
            BoundedPattern write,
            BoundedPattern read) {

        static CompiledPermission of(PermissionView view) {
            return new CompiledPermission(
                    view, pattern(view.configure()), pattern(view.write()), pattern(view.read()));
        }

        static CompiledPermission of(TopicPermissionView view) {
            return new CompiledPermission(
                    null,
                    pattern(""),
                    pattern(expandVariables(view.write(), view)),
                    pattern(expandVariables(view.read(), view)));
        }

        /// An empty pattern allows nothing but an empty name.
        private static BoundedPattern pattern(String expression) {
            return BoundedPattern.of(expression.isEmpty() ? "^$" : expression);
        }

        /// Substitutes `{username}` and `{vhost}` in a topic permission pattern.
        private static String expandVariables(String expression, TopicPermissionView view) {
            return expression
                    .replace("{username}", BoundedPattern.quote(view.user()))
                    .replace("{vhost}", BoundedPattern.quote(view.vhost()));
        }

        BoundedPattern of(Operation operation) {
            return switch (operation) {
                case CONFIGURE -> configure;
                case WRITE -> write;
                case READ -> read;
            };
        }
    }
}
