package io.mainstay.head.http.access;

import io.mainstay.access.api.Quota;
import io.mainstay.common.DiskQuota;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.Documents;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.kv.api.KvStores;
import io.mainstay.kv.api.KvView;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.service.RegistryReadBarrier;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.TransactionFilter;

import java.io.IOException;
import java.time.Duration;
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

    /// Returns the counts by kind. A kind with a quota has that quota's name. Fails while a data
    /// group is unavailable.
    CompletableFuture<Map<String, Long>> of(String namespace) {
        Map<String, CompletableFuture<? extends Number>> counts = new TreeMap<>();
        TopicNamespaces topics = context.find(TopicNamespaces.class);
        if (topics != null) {
            counts.put(
                    Quota.CONSUMER_GROUPS.externalName(),
                    topics.in(namespace).groups().admin().list().thenApply(List::size));
        }
        GlobalTransactionCoordinator transactions =
                context.find(GlobalTransactionCoordinator.class);
        if (transactions != null) {
            GlobalTransactionCoordinator own = transactions.in(namespace);
            counts.put(Quota.TRANSACTIONS.externalName(), own.openCount());
            counts.put(Quota.JOBS.externalName(), own.jobs().all().thenApply(List::size));
            counts.put("dtm-topics", own.topics().all().thenApply(List::size));
        }
        context.services()
                .find(Documents.class)
                .ifPresent(
                        documents ->
                                counts.put(
                                        Quota.DOCUMENTS.externalName(),
                                        countDocuments(documents, namespace)));
        KeyspaceService keyspace = context.find(KeyspaceService.class);
        if (keyspace != null) {
            counts.put(
                    Quota.REDIS_BYTES.externalName(),
                    keyspace.stats().thenApply(stats -> redisBytes(stats, namespace)));
        }
        if (context.find(KvStores.class) instanceof KvStores stores) {
            CompletableFuture<List<KvView>> views = new CompletableFuture<>();
            stores.list(result -> result.complete(views));
            counts.put(
                    Quota.KV_BYTES.externalName(), views.thenApply(all -> kvBytes(all, namespace)));
        }
        ServiceRegistry registry = context.get(ServiceRegistry.class);
        if (registry.isSharded()) {
            CompletableFuture<Result.Empty> listed = new CompletableFuture<>();
            context.get(RegistryReadBarrier.class)
                    .await(ReadScope.DIRECTORY, Duration.ZERO, result -> result.complete(listed));
            counts.put(
                    "services",
                    listed.thenApply(_ -> registry.directory(namespace).services().size()));
        }
        Map<String, Long> usage = withoutGroups(namespace);
        return CompletableFuture.allOf(counts.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        _ -> {
                            counts.forEach(
                                    (kind, count) ->
                                            usage.put(kind, count.resultNow().longValue()));
                            return usage;
                        });
    }

    /// Adds the size of the namespace's messages. It lags, and so cannot show that there are none.
    Map<String, Long> withDiskBytes(String namespace, Map<String, Long> counts) {
        Map<String, Long> usage = new TreeMap<>(counts);
        if (context.find(DiskQuota.class) instanceof DiskQuota disk) {
            usage.put(Quota.DISK_BYTES.externalName(), disk.usedBytes(namespace));
        }
        return usage;
    }

    /// Returns whether a transaction of the namespace is retained, even one that has ended.
    CompletableFuture<Boolean> hasTransactions(String namespace) {
        GlobalTransactionCoordinator transactions =
                context.find(GlobalTransactionCoordinator.class);
        return transactions == null
                ? CompletableFuture.completedFuture(false)
                : transactions
                        .in(namespace)
                        .list(TransactionFilter.ALL, Position.START, 1)
                        .thenCompose(
                                found ->
                                        found.isEmpty()
                                                ? transactions.in(namespace).hasArchivedOutcomes()
                                                : CompletableFuture.completedFuture(true));
    }

    private static CompletableFuture<Integer> countDocuments(
            Documents documents, String namespace) {
        CompletableFuture<Integer> count = new CompletableFuture<>();
        documents.read(
                Runnable::run,
                reader -> count.complete(reader.counts().getOrDefault(namespace, 0)),
                message -> count.completeExceptionally(new IOException(message)));
        return count;
    }

    private static long kvBytes(List<KvView> views, String namespace) {
        return views.stream()
                .filter(view -> view.id().namespace().equals(namespace))
                .mapToLong(KvView::quotaBytes)
                .sum();
    }

    private static long redisBytes(KeyspaceStats stats, String namespace) {
        return stats.databases().stream()
                .filter(database -> database.namespace().equals(namespace))
                .mapToLong(KeyspaceStats.DatabaseStats::bytes)
                .sum();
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
                (long) context.get(ServiceRegistry.class).directory(namespace).services().size());
        Gateway gateway = context.find(Gateway.class);
        if (gateway != null) {
            usage.put(
                    Quota.ROUTES.externalName(),
                    RouteNamespaces.count(gateway.versions().getLast().plan())
                            .getOrDefault(namespace, 0L));
        }
        addCoordination(namespace, usage);
        context.services()
                .find(KeyspaceService.class)
                .ifPresent(
                        keyspace ->
                                usage.put(
                                        Quota.REDIS_BYTES.externalName(),
                                        redisBytes(keyspace.localStats(), namespace)));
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
