package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A durable subscription, as its queue records it.
///
/// @param clientId empty if the name is independent of a client id
public record DurableSubscription(
        String clientId, String name, JmsSubscription definition, QueueView queue) {
    /// Matches the names that [JmsClient] gives to these queues.
    private static final Pattern QUEUE_NAME =
            Pattern.compile("jms\\.durable\\.([^.]*)\\.(.*)", Pattern.DOTALL);

    /// Returns the durable subscriptions of a virtual host, ordered by client id and name.
    public static List<DurableSubscription> allOf(VhostView vhost) {
        return vhost.queues().stream()
                .flatMap(queue -> of(queue).stream())
                .sorted(
                        Comparator.comparing(DurableSubscription::clientId)
                                .thenComparing(DurableSubscription::name))
                .toList();
    }

    private static Optional<DurableSubscription> of(QueueView queue) {
        Matcher parts = QUEUE_NAME.matcher(queue.name());
        if (!parts.matches() || queue.isExclusive()) {
            return Optional.empty();
        }
        String clientId = parts.group(1).replace("%2E", ".").replace("%25", "%");
        String name = parts.group(2);
        return JmsSubscription.of(queue, name, clientId.isEmpty())
                .map(definition -> new DurableSubscription(clientId, name, definition, queue));
    }
}
