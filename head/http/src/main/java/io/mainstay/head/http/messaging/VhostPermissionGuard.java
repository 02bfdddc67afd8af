package io.mainstay.head.http.messaging;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;

/// Lets an operator read through the admin API only the messages that it could read over
/// AMQP. Each method responds with 403 and returns false if it may not.
final class VhostPermissionGuard {

    private VhostPermissionGuard() {}

    /// Authorizes reading the queue named in the path, and the topic that it exposes, if any.
    static boolean authorizeRead(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (!request.isSubjectToAcls()) {
            return true;
        }
        String name = request.pathParam(0);
        TopologyView view = messaging.topology().view();
        if (!request.principal().hasMappedPermissions(vhost.name())
                && !view.isPermittedOutsideMqtt(
                        request.principal().name(), vhost.name(), Operation.READ, name)) {
            request.denyByAcl("read queue '%s' in virtual host '%s'".formatted(name, vhost.name()));
            return false;
        }
        QueueView queue = vhost.queue(name);
        return queue == null || authorizeTargets(request, messaging, List.of(queue));
    }

    /// Authorizes reading or deleting messages that may be for any queue or topic of a virtual host.
    static boolean authorizeAllMessages(
            AdminRequest request, Messaging messaging, VhostView vhost) {
        if (!request.isSubjectToAcls()
                || request.principal().hasMappedPermissions(vhost.name())
                || messaging
                        .topology()
                        .view()
                        .hasFullPermissions(request.principal().name(), vhost.name())) {
            return true;
        }
        request.denyByAcl(
                "access all messages in virtual host '%s', which needs '.*' to configure, write and read, and no topic permissions"
                        .formatted(vhost.name()));
        return false;
    }

    /// Authorizes using the topics that the queues expose or deliver to.
    static boolean authorizeTargets(
            AdminRequest request, Messaging messaging, Collection<QueueView> queues) {
        TopicStreamGuard guard =
                new TopicStreamGuard(
                        messaging.topology().view(), Authorizer.topicWriter(request.principal()));
        return queues.stream()
                .allMatch(queue -> authorizeTopic(request, guard.findForTarget(queue)));
    }

    /// Like [#authorizeTargets], but sends no response.
    static boolean isAllowedTarget(AdminRequest request, Messaging messaging, QueueView queue) {
        TopicStreamGuard.Topic topic =
                new TopicStreamGuard(
                                messaging.topology().view(),
                                Authorizer.topicWriter(request.principal()))
                        .findForTarget(queue);
        return topic == null
                || Authorizer.isAllowed(
                        request.principal(),
                        Action.WRITE,
                        new Resource(ResourceType.TOPIC, topic.namespace(), topic.name()));
    }

    static boolean authorizeTopic(AdminRequest request, TopicStreamGuard.@Nullable Topic topic) {
        return topic == null
                || request.authorize(
                        Action.WRITE,
                        new Resource(ResourceType.TOPIC, topic.namespace(), topic.name()));
    }
}
