package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Finds the queues that match a consumer's wildcards and that its user may read. Confined to the
/// connection's event loop.
public final class QueueWildcardMatcher {
    /// The interval at which consumers call [#findNewQueues].
    public static final long POLL_MS = 500;

    /// The queues behind other clients' subscriptions, whose messages a wildcard must not take.
    private static final Pattern INTERNAL =
            Pattern.compile("amq\\.|jms\\.(durable|shared)\\.|stomp-subscription-");

    private final BrokerClient client;
    private final List<String> patterns;
    private @Nullable VhostView seen;

    public QueueWildcardMatcher(BrokerClient client, List<String> patterns) {
        this.client = client;
        this.patterns = patterns;
    }

    /// Returns the matching queues that did not exist at the previous call.
    public List<QueueView> findNewQueues() throws ClientException {
        VhostView current = client.vhost();
        List<QueueView> added = new ArrayList<>();
        Set<Long> known = new HashSet<>();
        if (seen == null) {
            added.addAll(current.queues());
        } else {
            current.diffQueues(seen, queue -> known.add(queue.id()), added::add);
        }
        seen = current;
        added.removeIf(
                queue -> known.contains(queue.id()) || !matches(queue) || !isReadable(queue));
        return added;
    }

    private boolean matches(QueueView queue) {
        return (queue.type() == QueueView.Type.CLASSIC || queue.type() == QueueView.Type.QUORUM)
                && !queue.isExclusive()
                && queue.arguments().get(QueueView.MQTT_OWNER) == null
                && !INTERNAL.matcher(queue.name()).lookingAt()
                && patterns.stream()
                        .anyMatch(pattern -> DestinationSyntax.matches(pattern, queue.name()));
    }

    private boolean isReadable(QueueView queue) {
        try {
            client.checkReadable(queue);
            return true;
        } catch (ClientException denied) {
            return false;
        }
    }
}
