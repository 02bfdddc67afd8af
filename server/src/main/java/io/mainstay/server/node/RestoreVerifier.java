package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.NodeServices;
import io.mainstay.kernel.group.engine.SnapshotLoadPolicy;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Verifies a restored data directory with a trial start: opens it with the normal startup code,
/// without any port, and closes it again.
public final class RestoreVerifier {

    private RestoreVerifier() {}

    /// @param cluster the new cluster id
    public record Contents(
            String cluster,
            int services,
            int instances,
            long queues,
            long messages,
            int users,
            int topics,
            long openTransactions,
            int jobs) {}

    private static final int MAX_POLLS = 70;
    private static final long POLL_INTERVAL_MS = 100;

    /// Removes the other members of the original cluster, which do not belong to the new one.
    private static void removeOldMembers(NodeCore core) throws IOException {
        if (core.cluster().members().byNode().size() > 1) {
            core.cluster().onStarted(Map.of());
            core.cluster().removeAllOthers();
            awaitQueues(core.services().get(MessagingTotals.class));
        }
    }

    /// The leader of a replicated queue first waits for the other nodes' reports, and has no stats
    /// until then.
    private static void awaitQueues(MessagingTotals totals) throws IOException {
        for (int attempt = 0;
                attempt < MAX_POLLS && hasNoMessageCounts(totals.compute());
                attempt++) {
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    private static boolean hasNoMessageCounts(MessagingTotals.Totals now) {
        return now.queues() > 0 && now.ready() == 0;
    }

    /// @throws IOException with a user-facing message if a node could not start on the directory
    public static Contents verify(NodeConfig config) throws IOException {
        try (NodeCore core = NodeCore.open(config)) {
            SnapshotLoadPolicy.requireLoaded(core.groups());
            removeOldMembers(core);
            NodeServices services = core.services();
            ServiceRegistry registry = services.get(ServiceRegistry.class);
            List<RegistryView> views = registry.namespaces().stream().map(registry::view).toList();
            MessagingTotals.Totals messaging = services.get(MessagingTotals.class).compute();
            GlobalTransactionCoordinator transactions =
                    services.get(GlobalTransactionCoordinator.class);
            return new Contents(
                    core.groups().clusterId(),
                    views.stream().mapToInt(view -> view.services().size()).sum(),
                    views.stream()
                            .flatMap(view -> view.statusCounts().values().stream())
                            .mapToInt(Integer::intValue)
                            .sum(),
                    messaging.queues(),
                    messaging.ready(),
                    services.get(AccessControl.class).users().size(),
                    services.get(TopicNamespaces.class).topicCount(),
                    transactions.stats().open(),
                    transactions.jobs().totalCount().join().intValue());
        }
    }
}
