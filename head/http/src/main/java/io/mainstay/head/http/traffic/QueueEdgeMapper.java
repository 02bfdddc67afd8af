package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.FlowKey;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.http.traffic.MapVertexJson.Kind;
import io.mainstay.head.http.traffic.ServiceGraph.End;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.transactions.api.QueueAddress;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// Adds queues to a service map, with their publishers and consumers.
///
/// A publisher is connected directly to the queues that its messages reached. An exchange is a vertex
/// only where messages are routed later: after a delay, as dead letters, or by a transaction.
final class QueueEdgeMapper {

    private final ServiceGraph graph;
    private final ServiceMatcher matcher;
    private final Messaging messaging;
    private final Predicate<String> isShown;

    /// Adds the outgoing edges of new vertices. Not recursive, because users control the depth.
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();

    /// @param isShown whether a virtual host belongs on the map
    QueueEdgeMapper(
            ServiceGraph graph,
            ServiceMatcher matcher,
            Messaging messaging,
            Predicate<String> isShown) {
        this.graph = graph;
        this.matcher = matcher;
        this.messaging = messaging;
        this.isShown = isShown;
    }

    void addAll(List<FlowReport> flows, List<ClientConnection> connections) {
        flows.forEach(this::addFlow);
        connections.forEach(this::addConsumers);
        while (!pending.isEmpty()) {
            pending.remove().run();
        }
    }

    private void addFlow(FlowReport flow) {
        FlowKey key = flow.key();
        switch (key.kind()) {
            case QUEUE_WRITE ->
                    addWrite(flow, queue(key.scope(), key.target()), MapEdgeJson.Kind.WRITE);
            case DELAYED_WRITE ->
                    addWrite(flow, exchange(key.scope(), key.target()), MapEdgeJson.Kind.WRITE);
            case QUEUE_READ -> {
                End queue = queue(key.scope(), key.target());
                if (queue != null) {
                    graph.connect(queue, matcher.client(key), MapEdgeJson.Kind.READ)
                            .add(flow)
                            .lag(queue.vertex().backlog());
                }
            }
            case BRANCH -> addBranch(flow);
            case TOPIC_WRITE, TOPIC_READ, ROUTE -> {}
        }
    }

    private void addBranch(FlowReport flow) {
        String target = flow.key().target();
        if (!QueueAddress.isQueueAddress(target)) {
            return;
        }
        if (flow.key().isTargetTruncated()) {
            addWrite(
                    flow,
                    End.of(MapVertexJson.of(Kind.EXTERNAL, target)),
                    MapEdgeJson.Kind.TRANSACTION);
            return;
        }
        QueueAddress address = QueueAddress.parse(target);
        addWrite(
                flow,
                destination(address.vhost(), address.exchange(), address.routingKey()),
                MapEdgeJson.Kind.TRANSACTION);
    }

    private void addWrite(FlowReport flow, @Nullable End target, MapEdgeJson.Kind kind) {
        if (target != null) {
            graph.connect(matcher.client(flow.key()), target, kind).add(flow);
        }
    }

    /// A consumer has an edge even if it has received nothing.
    private void addConsumers(ClientConnection connection) {
        ConnectionInfo info = connection.info();
        for (ChannelInfo channel : connection.channels()) {
            for (ConsumerInfo consumer : channel.consumers()) {
                QueueView view = findQueue(info.vhost(), consumer.queue());
                if (view == null) {
                    continue;
                }
                End queue = queue(view);
                End client = matcher.client(info.clientName(), info.user(), info.peerHost());
                ServiceGraph.Edge edge =
                        graph.connect(queue, client, MapEdgeJson.Kind.READ).counted();
                edge.lag(queue.vertex().backlog());
                if (consumer.nextOffset() >= 0 && messaging.isAvailable(view)) {
                    edge.lag(consumer.lag(messaging.stats(view)));
                }
            }
        }
    }

    private @Nullable VhostView findVhost(String name) {
        return isShown.test(name) ? messaging.topology().view().vhost(name) : null;
    }

    private @Nullable QueueView findQueue(String vhost, String name) {
        VhostView view = findVhost(vhost);
        return view == null ? null : view.queue(name);
    }

    /// Returns `null` for a queue that is deleted or hidden.
    private @Nullable End queue(String vhost, String name) {
        QueueView view = findQueue(vhost, name);
        return view == null ? null : queue(view);
    }

    private End queue(QueueView queue) {
        String topic = queue.topic();
        if (topic != null) {
            return End.of(MapVertexJson.of(Kind.TOPIC, topic));
        }
        MapVertexJson vertex = MapVertexJson.of(Kind.QUEUE, queue.name(), queue.vhost());
        boolean hasBacklog = queue.type() != QueueView.Type.STREAM && messaging.isAvailable(queue);
        End end = End.of(hasBacklog ? vertex.withBacklog(messaging.stats(queue).ready()) : vertex);
        if (graph.add(end.vertex())) {
            pending.add(() -> addDeadLetters(end, queue));
        }
        return end;
    }

    private void addDeadLetters(End from, QueueView queue) {
        String exchange = queue.settings().deadLetterExchange();
        String key = Objects.requireNonNullElse(queue.settings().deadLetterRoutingKey(), "");
        End to = exchange == null ? null : destination(queue.vhost(), exchange, key);
        if (to != null) {
            graph.connect(from, to, MapEdgeJson.Kind.DEAD_LETTER);
        }
    }

    private @Nullable End destination(String vhost, String exchange, String routingKey) {
        return exchange.isEmpty() ? queue(vhost, routingKey) : exchange(vhost, exchange);
    }

    private @Nullable End exchange(String vhost, String name) {
        VhostView view = findVhost(vhost);
        if (view == null || view.exchange(name) == null) {
            return null;
        }
        End end = End.of(MapVertexJson.of(Kind.EXCHANGE, name, vhost));
        if (graph.add(end.vertex())) {
            pending.add(() -> view.bindingsFrom(name).forEach(binding -> addBinding(end, binding)));
        }
        return end;
    }

    private void addBinding(End from, BindingView binding) {
        End to =
                binding.toExchange()
                        ? exchange(binding.vhost(), binding.destination())
                        : queue(binding.vhost(), binding.destination());
        if (to != null) {
            graph.connect(from, to, MapEdgeJson.Kind.BINDING);
        }
    }
}
