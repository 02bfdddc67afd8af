package io.mainstay.head.http.access;

import io.mainstay.access.api.Quota;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Counts the resources of a namespace in all domains.
final class NamespaceUsage {

    private final AdminContext context;

    NamespaceUsage(AdminContext context) {
        this.context = context;
    }

    /// Returns the counts by kind. A kind with a quota has that quota's name. Fails while a group
    /// coordinator is unavailable.
    CompletableFuture<Map<String, Long>> of(String namespace) {
        Map<String, Long> usage = withoutGroups(namespace);
        TopicNamespaces topics = context.find(TopicNamespaces.class);
        if (topics == null) {
            return CompletableFuture.completedFuture(usage);
        }
        return topics.in(namespace)
                .groups()
                .admin()
                .list()
                .thenApply(
                        groups -> {
                            usage.put(Quota.CONSUMER_GROUPS.externalName(), (long) groups.size());
                            return usage;
                        });
    }

    private static void addTopics(TopicNamespace namespace, Map<String, Long> usage) {
        List<TopicView> topics = namespace.clientTopics();
        usage.put(Quota.TOPICS.externalName(), (long) topics.size());
        usage.put(
                Quota.PARTITIONS.externalName(),
                topics.stream().mapToLong(TopicView::partitions).sum());
        usage.put("kafka-acls", (long) namespace.acls().current().all().size());
        usage.put("group-settings", (long) namespace.groupSettings().groups().size());
    }

    /// Returns the counts that this node knows without a request to another.
    Map<String, Long> withoutGroups(String namespace) {
        Map<String, Long> usage = new TreeMap<>();
        context.services()
                .find(TopicNamespaces.class)
                .ifPresent(topics -> addTopics(topics.in(namespace), usage));
        usage.put(
                "services",
                (long) context.get(ServiceRegistry.class).view(namespace).services().size());
        Gateway gateway = context.find(Gateway.class);
        if (gateway != null) {
            usage.put(
                    Quota.ROUTES.externalName(),
                    RouteNamespaces.count(gateway.versions().getLast().plan())
                            .getOrDefault(namespace, 0L));
        }
        return usage;
    }
}
