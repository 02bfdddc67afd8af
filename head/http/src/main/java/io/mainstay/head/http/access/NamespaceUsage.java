package io.mainstay.head.http.access;

import io.mainstay.access.api.Quota;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;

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

    /// Returns false on a node without data replicas, which cannot count transactions and jobs.
    boolean isComplete() {
        GlobalTransactionCoordinator transactions =
                context.find(GlobalTransactionCoordinator.class);
        return transactions == null || transactions.hasAllReplicas();
    }

    /// Returns whether the node retains a transaction of the namespace, even one that has ended.
    boolean hasTransactions(String namespace) {
        GlobalTransactionCoordinator transactions =
                context.find(GlobalTransactionCoordinator.class);
        return transactions != null
                && !transactions.in(namespace).list(_ -> true, Position.START, 1).isEmpty();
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
        addCoordination(namespace, usage);
        GlobalTransactionCoordinator transactions =
                context.find(GlobalTransactionCoordinator.class);
        if (transactions != null && transactions.hasAllReplicas()) {
            GlobalTransactionCoordinator own = transactions.in(namespace);
            usage.put(Quota.TRANSACTIONS.externalName(), own.openCount());
            usage.put(Quota.JOBS.externalName(), (long) own.jobs().all().size());
            usage.put("dtm-topics", (long) own.topics().all().size());
        }
        return usage;
    }

    /// Adds the sums over all znode trees.
    private void addCoordination(String namespace, Map<String, Long> usage) {
        CoordinationTrees trees = context.find(CoordinationTrees.class);
        for (int number = 1; trees != null && number <= CoordinationTrees.MAX_TREES; number++) {
            Coordination tree = trees.tree(number);
            if (tree != null) {
                Coordination own = tree.in(namespace);
                usage.merge(
                        Quota.ZNODES.externalName(),
                        own.tree().count() - ZnodeTree.SYSTEM_ZNODES,
                        Long::sum);
                usage.merge(
                        Quota.LOCKS.externalName(), (long) own.locks().locks().size(), Long::sum);
                usage.merge(
                        Quota.COUNTERS.externalName(),
                        (long) own.locks().counters().size(),
                        Long::sum);
                usage.merge("bloom-filters", (long) own.filters().addCounts().size(), Long::sum);
            }
        }
    }
}
