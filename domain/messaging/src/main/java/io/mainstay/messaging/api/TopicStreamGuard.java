package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the topic that a request could write to through a stream, if the user may not write to the
/// topics of that namespace. Each method returns `null` if there is none.
///
/// Dead letters, delayed messages and the branches of transactions are routed later, without a
/// user. So the check is made when the user sets up such a route, and assumes that every binding
/// matches. Routes that exist already, or that another user extends to a stream, stay in effect.
///
/// @param canWrite whether the user may write to the topics of a namespace
public record TopicStreamGuard(TopologyView view, Predicate<String> canWrite) {

    public record Topic(String namespace, String name) {}

    /// Checks a queue that a message is published to.
    public @Nullable Topic findForTarget(QueueView queue) {
        if (queue.type() == QueueView.Type.DELAYED) {
            return findForExchange(queue.vhost(), queue.name(), null);
        }
        return canWrite.test(queue.topicNamespace()) ? null : topicOf(queue);
    }

    /// Checks a route that starts at an exchange.
    ///
    /// @param routingKey selects the queue of the default exchange; `null` if it is not known
    public @Nullable Topic findForExchange(
            String vhostName, String exchange, @Nullable String routingKey) {
        VhostView vhost = restrictedVhost(vhostName);
        if (vhost == null) {
            return null;
        }
        return exchange.isEmpty() && routingKey != null
                ? topicOf(vhost.queue(routingKey))
                : findReachable(vhost, exchange);
    }

    /// Checks a change that may create a stream, or a route to one.
    public @Nullable Topic findForChange(TopologyChange change) {
        return switch (change) {
            case TopologyChange.DeclareQueue queue -> findForQueue(queue);
            case TopologyChange.DeclareExchange exchange -> findForAlternate(exchange);
            case TopologyChange.Bind bind -> findForBinding(bind);
            case TopologyChange.PutPolicy policy -> {
                Topic deadLetters =
                        findForSetting(
                                policy.vhost(), policy.definition().get("dead-letter-exchange"));
                yield deadLetters != null
                        ? deadLetters
                        : findForSetting(
                                policy.vhost(), policy.definition().get("alternate-exchange"));
            }
            default -> null;
        };
    }

    private @Nullable Topic findForQueue(TopologyChange.DeclareQueue queue) {
        VhostView vhost = restrictedVhost(queue.vhost());
        if (vhost == null || vhost.queue(queue.name()) != null) {
            return null;
        }
        Object topic = queue.arguments().get("x-topic");
        if (topic != null) {
            return new Topic(QueueView.topicNamespaceOf(vhost.name()), topic.toString());
        }
        return queue.arguments().get("x-dead-letter-exchange") instanceof String exchange
                ? findForExchange(
                        vhost.name(),
                        exchange,
                        queue.arguments().get("x-dead-letter-routing-key") instanceof String key
                                ? key
                                : null)
                : null;
    }

    private @Nullable Topic findForAlternate(TopologyChange.DeclareExchange exchange) {
        VhostView vhost = restrictedVhost(exchange.vhost());
        return vhost == null || vhost.exchange(exchange.name()) != null
                ? null
                : findForSetting(vhost.name(), exchange.arguments().get("alternate-exchange"));
    }

    private @Nullable Topic findForBinding(TopologyChange.Bind bind) {
        VhostView vhost = restrictedVhost(bind.vhost());
        if (vhost == null) {
            return null;
        }
        Topic topic =
                bind.toExchange()
                        ? findReachable(vhost, bind.destination())
                        : topicOf(vhost.queue(bind.destination()));
        return topic == null || exists(vhost, bind) ? null : topic;
    }

    private static boolean exists(VhostView vhost, TopologyChange.Bind bind) {
        return vhost.bindingsTo(bind.destination(), bind.toExchange()).stream()
                .anyMatch(
                        binding ->
                                binding.source().equals(bind.source())
                                        && binding.routingKey().equals(bind.routingKey())
                                        && binding.arguments().equals(bind.arguments()));
    }

    private @Nullable Topic findForSetting(String vhost, @Nullable Object exchange) {
        return exchange instanceof String name ? findForExchange(vhost, name, null) : null;
    }

    /// Returns `null` if the user may use the virtual host's topics, or if it does not exist.
    private @Nullable VhostView restrictedVhost(String name) {
        return canWrite.test(QueueView.topicNamespaceOf(name)) ? null : view.vhost(name);
    }

    private static @Nullable Topic findReachable(VhostView vhost, String start) {
        if (start.isEmpty()) {
            return vhost.queues().stream()
                    .map(TopicStreamGuard::topicOf)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        Set<String> visited = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>();
        pending.add(start);
        while (!pending.isEmpty()) {
            ExchangeView exchange = vhost.exchange(pending.remove());
            if (exchange == null || !visited.add(exchange.name())) {
                continue;
            }
            if (!exchange.alternate().isEmpty()) {
                pending.add(exchange.alternate());
            }
            for (BindingView binding : vhost.bindingsFrom(exchange.name())) {
                if (binding.toExchange()) {
                    pending.add(binding.destination());
                } else if (topicOf(vhost.queue(binding.destination())) instanceof Topic topic) {
                    return topic;
                }
            }
        }
        return null;
    }

    private static @Nullable Topic topicOf(@Nullable QueueView queue) {
        String topic = queue == null ? null : queue.topic();
        return queue == null || topic == null ? null : new Topic(queue.topicNamespace(), topic);
    }
}
