package io.mainstay.head.amqp;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.UserTags;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;

import org.jspecify.annotations.Nullable;

/// Checks the permissions of a connection's user in its virtual host. Every check uses the current
/// topology and users, so changes to permissions, roles or tags take effect immediately. Confined
/// to the event loop.
///
/// A node without users allows everything. An ADMIN has full access to any virtual host where it
/// has no explicit permission entry. A client that a network rule admits has full access to the
/// virtual host of the rule's namespace, and none to others.
final class AmqpAuthorizer {

    /// The name that RabbitMQ uses for the default exchange in permission checks.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    private final Topology topology;
    private final Authenticator users;
    private final Principal loginUser;
    private final String vhost;
    private final Resource vhostResource;

    /// The revision of the user database that the fields below were read from.
    private long revision = -1;

    /// The current state of the user, or `null` if it was deleted.
    private @Nullable Principal user;

    /// Whether the node has no users.
    private boolean authDisabled;

    /// @param loginUser the user that opened the connection
    AmqpAuthorizer(Topology topology, Authenticator users, Principal loginUser, String vhost) {
        this.topology = topology;
        this.users = users;
        this.loginUser = loginUser;
        this.vhost = vhost;
        this.vhostResource = Resource.global(ResourceType.VHOST, vhost);
    }

    private @Nullable Principal currentUser() {
        long current = users.revision();
        if (current != revision) {
            revision = current;
            authDisabled = !users.isRequired();
            user = users.refresh(loginUser);
        }
        return user;
    }

    boolean userExists() {
        return currentUser() != null;
    }

    boolean isRevokedNetworkClient() {
        return loginUser.networkClient() != null && !userExists();
    }

    /// Returns the namespace of the user's locks and half messages.
    ///
    /// @throws AmqpException if it has changed since the connection was opened
    String requireHome() throws AmqpException {
        Principal current = currentUser();
        if (current != null && !current.home().equals(loginUser.home())) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "the home namespace of user '%s' has changed: open a new connection"
                            .formatted(loginUser.name()));
        }
        return loginUser.home();
    }

    /// Whether the user may publish with another user's `user_id`.
    boolean canImpersonate() {
        Principal current = currentUser();
        return current != null && current.tags().contains(UserTags.IMPERSONATOR);
    }

    /// Whether the user may open the virtual host.
    boolean canConnect() {
        TopologyView view = topology.view();
        Principal current = currentUser();
        if (current == null
                || !Authorizer.authorize(current, Action.MESSAGE, vhostResource).isAllowed()) {
            return false;
        }
        if (hasFullAccess(view)
                || (current.networkClient() == null
                        && view.permission(current.name(), vhost) != null)) {
            return true;
        }
        AuditLog.denied(current.name(), "access to " + vhostResource, "no permission");
        return false;
    }

    /// Checks that the user may read the Kafka topic that a stream exposes, if it exposes one. The
    /// topics domain rejects streams of topics that have ACLs.
    void checkTopicStream(QueueView queue) throws AmqpException {
        String topic = queue.topic();
        if (topic != null) {
            checkKafkaTopic(
                    Operation.READ, new TopicStreamGuard.Topic(queue.topicNamespace(), topic));
        }
    }

    /// Checks that the user may write to the Kafka topics that a message for this queue can reach.
    void checkPublishTarget(QueueView queue) throws AmqpException {
        if (queue.topic() != null || queue.type() == QueueView.Type.DELAYED) {
            checkKafkaTopic(Operation.WRITE, topicStreams().findForTarget(queue));
        }
    }

    /// Checks that the user may write to the Kafka topics that a change creates a route to.
    void checkTopicRoutes(TopologyChange change) throws AmqpException {
        checkKafkaTopic(Operation.WRITE, topicStreams().findForChange(change));
    }

    private TopicStreamGuard topicStreams() {
        Principal current = currentUser();
        return new TopicStreamGuard(
                topology.view(), namespace -> current != null && current.canAccess(namespace));
    }

    private void checkKafkaTopic(Operation operation, TopicStreamGuard.@Nullable Topic topic)
            throws AmqpException {
        if (topic == null) {
            return;
        }
        Principal current = currentUser();
        Resource resource = new Resource(ResourceType.TOPIC, topic.namespace(), topic.name());
        if (current == null
                || !Authorizer.authorize(current, Action.MESSAGE, resource).isAllowed()) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "%s access to %s refused for user '%s'"
                            .formatted(operationName(operation), resource, loginUser.name()));
        }
    }

    /// Writes the denial to the audit log.
    private AmqpException refused(String access) {
        AuditLog.denied(loginUser.name(), access, "no permission");
        return new AmqpException(
                ReplyCode.ACCESS_REFUSED,
                "%s refused for user '%s'".formatted(access, loginUser.name()));
    }

    void checkQueue(Operation operation, String name) throws AmqpException {
        checkPermission(operation, "queue", name);
    }

    void checkExchange(Operation operation, String name) throws AmqpException {
        checkPermission(operation, "exchange", name.isEmpty() ? DEFAULT_EXCHANGE : name);
    }

    private void checkPermission(Operation operation, String kind, String resource)
            throws AmqpException {
        TopologyView view = topology.view();
        if (!hasFullAccess(view)
                && !(userExists()
                        && view.isPermitted(loginUser.name(), vhost, operation, resource))) {
            throw refused(
                    "%s access to %s '%s' in vhost '%s'"
                            .formatted(operationName(operation), kind, resource, vhost));
        }
    }

    /// Checks topic permissions, which apply to topic exchanges only.
    void checkTopic(Operation operation, ExchangeView exchange, String routingKey)
            throws AmqpException {
        if (exchange.routing() != ExchangeView.Routing.TOPIC) {
            return;
        }
        TopologyView view = topology.view();
        if (!hasFullAccess(view)
                && !view.isTopicPermitted(
                        loginUser.name(), vhost, exchange.name(), operation, routingKey)) {
            throw refused(
                    "%s access to topic '%s' in exchange '%s' in vhost '%s'"
                            .formatted(
                                    operationName(operation), routingKey, exchange.name(), vhost));
        }
    }

    private boolean hasFullAccess(TopologyView view) {
        Principal current = currentUser();
        if (current != null && current.networkClient() != null) {
            return vhost.equals(current.openVhost());
        }
        return current != null
                && (authDisabled
                        || (Authorizer.isAllowed(current, Action.BYPASS_ACLS, vhostResource)
                                && view.permission(current.name(), vhost) == null));
    }

    private static String operationName(Operation operation) {
        return switch (operation) {
            case CONFIGURE -> "configure";
            case WRITE -> "write";
            case READ -> "read";
        };
    }
}
