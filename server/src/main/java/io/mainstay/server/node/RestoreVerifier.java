package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;

/// Verifies a restored data directory with a trial start: opens it with the normal startup code,
/// without any port, and closes it again.
public final class RestoreVerifier {

    private RestoreVerifier() {}

    /// @param cluster the new cluster id
    /// @param namesByGroup the queues and partitions of each raft group
    public record Contents(
            String cluster,
            int services,
            int instances,
            long queues,
            long messages,
            int users,
            int topics,
            long openTransactions,
            int jobs,
            Map<Integer, List<String>> namesByGroup,
            List<RemoteSegment> evictedSegments) {}

    /// Removes the other members of the original cluster, which do not belong to the new one.
    private static void removeOldMembers(NodeCore core) throws IOException {
        if (core.cluster().members().byNode().size() > 1) {
            core.cluster().onStarted(Map.of());
            core.cluster().removeAllOthers();
        }
    }

    /// Asks each queue, because its published stats lag while its leader starts. The calling thread
    /// is the session's event loop.
    private static long countMessages(Messaging messaging, List<QueueView> queues)
            throws IOException {
        BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
        List<Long> counts = new ArrayList<>();
        List<QueueView> available = queues.stream().filter(messaging::isAvailable).toList();
        try (QueueSession session = messaging.openSession(loop::add, "restore")) {
            for (QueueView queue : available) {
                session.inspect(queue, stats -> counts.add(stats.ready()), _ -> counts.add(0L));
            }
            session.flush();
            while (counts.size() < available.size()) {
                loop.take().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while counting messages");
        }
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    /// @throws IOException with a user-facing message if a node could not start on the directory
    public static Contents verify(NodeConfig config) throws IOException {
        try (NodeCore core = NodeCore.open(config)) {
            core.groups().requireLoaded();
            // The removal of a member deletes the queues in its `single` group.
            Map<Integer, List<String>> names = namesByGroup(core.services());
            removeOldMembers(core);
            NodeServices services = core.services();
            ServiceRegistry registry = services.get(ServiceRegistry.class);
            CompletableFuture<Result<Result.Empty>> listed = new CompletableFuture<>();
            registry.load(ReadScope.DIRECTORY, listed::complete);
            // A shard that is lost stays unlisted.
            listed.join();
            List<RegistryView> views =
                    registry.namespaces().stream().map(registry::directory).toList();
            Messaging messaging = services.get(Messaging.class);
            List<QueueView> queues =
                    messaging.topology().view().vhosts().stream()
                            .flatMap(vhost -> vhost.queues().stream())
                            .toList();
            GlobalTransactionCoordinator transactions =
                    services.get(GlobalTransactionCoordinator.class);
            return new Contents(
                    core.groups().clusterId(),
                    views.stream().mapToInt(view -> view.services().size()).sum(),
                    views.stream()
                            .flatMap(view -> view.statusCounts().values().stream())
                            .mapToInt(Integer::intValue)
                            .sum(),
                    queues.size(),
                    countMessages(messaging, queues),
                    services.get(AccessControl.class).users().size(),
                    services.get(TopicNamespaces.class).topicCount(),
                    transactions.stats().open(),
                    transactions.jobs().totalCount().join().intValue(),
                    names,
                    services.get(TieredStorage.class).evictedSegments());
        }
    }

    private static Map<Integer, List<String>> namesByGroup(NodeServices services) {
        Map<Integer, List<String>> names = new TreeMap<>();
        BiConsumer<Integer, String> add =
                (group, name) -> names.computeIfAbsent(group, _ -> new ArrayList<>()).add(name);
        for (VhostView vhost : services.get(Messaging.class).topology().view().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                add.accept(
                        queue.group(),
                        "queue '%s' in vhost '%s'".formatted(queue.name(), vhost.name()));
            }
            for (QueueView queue : vhost.delayQueues()) {
                add.accept(
                        queue.group(),
                        "delayed messages '%s' in vhost '%s'"
                                .formatted(queue.name(), vhost.name()));
            }
        }
        for (TopicView topic : services.get(TopicNamespaces.class).allTopics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                add.accept(
                        topic.raftGroups().get(index),
                        "partition %d of topic '%s' in namespace '%s'"
                                .formatted(index, topic.name(), topic.namespace()));
            }
        }
        return names;
    }
}
