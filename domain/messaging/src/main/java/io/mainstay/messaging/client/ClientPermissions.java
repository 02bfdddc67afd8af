package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;

import org.jspecify.annotations.Nullable;

/// Checks the permissions of a connection's user in its virtual host. Every check uses the current
/// topology and users, so changes take effect immediately. Confined to the event loop.
///
/// @param <E> the protocol's exception
public final class ClientPermissions<E extends Exception> {

    /// The name that RabbitMQ uses for the default exchange in permission checks.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    private final Topology topology;
    private final ClientUser user;
    private final String vhost;
    private final ClientErrors<E> errors;
    private boolean allowsMqttQueues;

    ClientPermissions(Topology topology, ClientUser user, String vhost, ClientErrors<E> errors) {
        this.topology = topology;
        this.user = user;
        this.vhost = vhost;
        this.errors = errors;
    }

    /// Checks that the user may read the Kafka topic that a stream exposes, if it exposes one. The
    /// topics domain rejects streams of topics that have ACLs.
    public void checkTopicStream(QueueView queue) throws E {
        String topic = queue.topic();
        if (topic != null) {
            checkKafkaTopic(
                    Operation.READ, new TopicStreamGuard.Topic(queue.topicNamespace(), topic));
        }
    }

    /// Checks that the user may write to the Kafka topics that a message for this queue can reach.
    public void checkPublishTarget(QueueView queue) throws E {
        if (queue.topic() != null || queue.type() == QueueView.Type.DELAYED) {
            checkKafkaTopic(Operation.WRITE, topicStreams().findForTarget(queue));
        }
    }

    /// Checks that the user may write to the Kafka topics that a change creates a route to.
    public void checkTopicRoutes(TopologyChange change) throws E {
        checkKafkaTopic(Operation.WRITE, topicStreams().findForChange(change));
    }

    private TopicStreamGuard topicStreams() {
        return new TopicStreamGuard(topology.view(), user::canWriteTopics);
    }

    private void checkKafkaTopic(Operation operation, TopicStreamGuard.@Nullable Topic topic)
            throws E {
        String resource = topic == null ? null : user.findDenial(operation, topic);
        if (resource != null) {
            throw errors.create(
                    ClientErrors.Kind.ACCESS_REFUSED,
                    "%s access to %s refused for user '%s'"
                            .formatted(operationName(operation), resource, user.name()));
        }
    }

    /// Writes the denial to the audit log.
    private E refused(String access) {
        user.auditDenial(access);
        return errors.create(
                ClientErrors.Kind.ACCESS_REFUSED,
                "%s refused for user '%s'".formatted(access, user.name()));
    }

    public void checkQueue(Operation operation, String name) throws E {
        checkPermission(operation, "queue", name);
        if (!allowsMqttQueues && topology.view().isMqttQueue(vhost, name) && !isUnrestricted()) {
            throw refused(
                    "%s access to MQTT subscription queue '%s' in vhost '%s'"
                            .formatted(operationName(operation), name, vhost));
        }
    }

    /// Call it for an MQTT connection, which cannot name the queues of other sessions. Over other protocols, those queues would bypass topic permissions.
    public void allowMqttQueues() {
        allowsMqttQueues = true;
    }

    /// Whether the user has all permissions in the virtual host, and no topic permissions.
    public boolean isUnrestricted() {
        TopologyView view = topology.view();
        return user.hasFullAccess(view) || view.hasFullPermissions(user.name(), vhost);
    }

    public void checkExchange(Operation operation, String name) throws E {
        checkPermission(operation, "exchange", name.isEmpty() ? DEFAULT_EXCHANGE : name);
    }

    private void checkPermission(Operation operation, String kind, String resource) throws E {
        TopologyView view = topology.view();
        if (!user.hasFullAccess(view)
                && !(user.exists() && view.isPermitted(user.name(), vhost, operation, resource))) {
            throw refused(
                    "%s access to %s '%s' in vhost '%s'"
                            .formatted(operationName(operation), kind, resource, vhost));
        }
    }

    /// Checks topic permissions, which apply to topic exchanges only.
    public void checkTopic(Operation operation, ExchangeView exchange, String routingKey) throws E {
        if (exchange.routing() != ExchangeView.Routing.TOPIC) {
            return;
        }
        TopologyView view = topology.view();
        if (!user.hasFullAccess(view)
                && !view.isTopicPermitted(
                        user.name(), vhost, exchange.name(), operation, routingKey)) {
            throw refused(
                    "%s access to topic '%s' in exchange '%s' in vhost '%s'"
                            .formatted(
                                    operationName(operation), routingKey, exchange.name(), vhost));
        }
    }

    private static String operationName(Operation operation) {
        return switch (operation) {
            case CONFIGURE -> "configure";
            case WRITE -> "write";
            case READ -> "read";
        };
    }
}
