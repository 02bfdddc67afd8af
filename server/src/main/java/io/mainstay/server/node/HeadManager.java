package io.mainstay.server.node;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.PortUnavailableException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// Starts a node's heads (protocol listeners) and lists their endpoints. One thread starts them;
/// any thread may query.
final class HeadManager {

    private static final Logger LOG = LoggerFactory.getLogger(HeadManager.class);

    /// Grows as heads start, while requests already read it.
    private final List<Head> running = new CopyOnWriteArrayList<>();

    /// Starts the enabled heads, one after the other.
    ///
    /// @param hasDataReplicas whether this node hosts replicas of queues, topics and transactions
    /// @param parts receives each head as soon as it runs
    /// @throws IOException from the first head that fails to start; the earlier ones are in `parts`
    void start(
            List<HeadFactory> factories,
            HeadContext context,
            boolean hasDataReplicas,
            CloseableStack parts)
            throws IOException {
        for (HeadFactory factory : factories) {
            factory.prepare(context);
        }
        for (HeadFactory factory : factories) {
            if (!hasDataReplicas
                    && factory.requiresDataReplica()
                    && factory.isEnabled(context.settings())) {
                LOG.info(
                        "Not serving {} on this node: the data replicas that it needs are on other nodes",
                        factory.ports().getFirst().description());
            } else if (factory.isEnabled(context.settings())) {
                start(factory, context, parts);
            }
        }
    }

    private void start(HeadFactory factory, HeadContext context, CloseableStack parts)
            throws IOException {
        try {
            Head head = factory.start(context);
            parts.add(head);
            running.add(head);
        } catch (PortUnavailableException inUse) {
            if (!factory.toleratesPortConflict(context.settings())) {
                throw inUse;
            }
            LOG.warn("{} The node continues without this listener.", inUse.getMessage());
        }
    }

    List<Endpoint> endpoints() {
        // Called before every call to a transaction branch.
        List<Endpoint> all = new ArrayList<>();
        for (Head head : running) {
            all.addAll(head.endpoints());
        }
        return all;
    }

    /// Returns the URL of each port, by name.
    Map<String, String> addresses() {
        Map<String, String> addresses = new LinkedHashMap<>();
        endpoints().forEach(endpoint -> addresses.put(endpoint.id(), endpoint.url()));
        return addresses;
    }
}
