package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserTags;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The authenticated user of a management API request, with the tags that determine its access. An
/// administrator has full access, even to virtual hosts where it has no permissions.
///
/// @param principal has the namespaces that the user is bound to
record ManagementUser(String name, List<String> tags, Principal principal) {

    /// The name of the default exchange in permission checks.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    ManagementUser {
        tags = List.copyOf(tags);
    }

    ManagementUser(String name, List<String> tags) {
        this(name, tags, new Principal(name, Role.CLIENT));
    }

    /// A user that is bound to namespaces sees only its own virtual hosts, so it has the tag
    /// `management` in place of `monitoring`.
    static ManagementUser of(Principal principal) {
        return new ManagementUser(
                principal.name(),
                UserTags.of(principal.role(), principal.tags()).stream()
                        .map(
                                tag ->
                                        principal.isBound() && tag.equals(UserTags.MONITORING)
                                                ? UserTags.MANAGEMENT
                                                : tag)
                        .distinct()
                        .toList(),
                principal);
    }

    /// A policy can move any queue's messages, so an OPERATOR or a bound user needs full permissions to change one. A user with RabbitMQ's tag `policymaker` has RabbitMQ's rule.
    void checkPolicyChange(TopologyView view, String vhost) throws ManagementApiException {
        if ((principal.isBound() || principal.role() == Role.OPERATOR)
                && !operates(vhost)
                && !view.hasFullPermissions(name, vhost)) {
            AuditLog.denied(name, "change of a policy in vhost '" + vhost + "'", "no permission");
            throw ManagementApiException.notAuthorised(
                    "User needs '.*' to configure, write and read in order to change policies");
        }
    }

    /// Whether a network rule or a role mapping makes the caller an OPERATOR of the virtual host.
    private boolean operates(String vhost) {
        return principal.hasOpenVhost(vhost) && isPolicymaker();
    }

    boolean isAdministrator() {
        return tags.contains(UserTags.ADMINISTRATOR);
    }

    boolean isMonitor() {
        return isAdministrator() || tags.contains(UserTags.MONITORING);
    }

    /// Whether the user may read the node's totals, which name nothing in any virtual host.
    boolean canMonitorTotals() {
        return isMonitor()
                || UserTags.of(principal.role(), principal.tags()).contains(UserTags.MONITORING);
    }

    boolean isPolicymaker() {
        return isAdministrator() || tags.contains(UserTags.POLICYMAKER);
    }

    boolean hasManagementAccess() {
        return isMonitor() || isPolicymaker() || tags.contains(UserTags.MANAGEMENT);
    }

    /// Whether the user may read the contents of the virtual host.
    boolean canViewVhost(TopologyView view, String vhost) {
        return isMonitor() || principal.hasOpenVhost(vhost) || view.permission(name, vhost) != null;
    }

    /// Whether the user may change the contents of the virtual host, subject to its permissions.
    boolean canModifyVhost(TopologyView view, String vhost) {
        return isAdministrator() || operates(vhost) || view.permission(name, vhost) != null;
    }

    /// @throws ManagementApiException with RabbitMQ's error message
    void checkPermission(TopologyView view, String vhost, Operation operation, String resource)
            throws ManagementApiException {
        String resourceName = resource.isEmpty() ? DEFAULT_EXCHANGE : resource;
        if (!isAdministrator()
                && !operates(vhost)
                && !view.isPermittedOutsideMqtt(name, vhost, operation, resourceName)) {
            AuditLog.denied(
                    name,
                    "%s on '%s' in vhost '%s'".formatted(operation, resourceName, vhost),
                    "no permission");
            throw ManagementApiException.notAuthorised(
                    "ACCESS_REFUSED - %s access to '%s' in vhost '%s' refused for user '%s'"
                            .formatted(
                                    switch (operation) {
                                        case CONFIGURE -> "configure";
                                        case WRITE -> "write";
                                        case READ -> "read";
                                    },
                                    resourceName,
                                    vhost,
                                    name));
        }
    }

    /// Checks that the user may write to the Kafka topics that a message for this queue can reach.
    void checkPublishTarget(TopologyView view, QueueView queue) throws ManagementApiException {
        checkKafkaTopic(
                new TopicStreamGuard(view, Authorizer.topicWriter(principal)).findForTarget(queue));
    }

    /// Checks that the user may write to the Kafka topics that a change creates a route to.
    void checkTopicRoutes(TopologyView view, TopologyChange change) throws ManagementApiException {
        checkKafkaTopic(
                new TopicStreamGuard(view, Authorizer.topicWriter(principal))
                        .findForChange(change));
    }

    private void checkKafkaTopic(TopicStreamGuard.@Nullable Topic topic)
            throws ManagementApiException {
        if (topic == null) {
            return;
        }
        Resource resource = new Resource(ResourceType.TOPIC, topic.namespace(), topic.name());
        if (!Authorizer.authorize(principal, Action.WRITE, resource).isAllowed()) {
            throw ManagementApiException.notAuthorised(
                    "ACCESS_REFUSED - write access to %s refused for user '%s'"
                            .formatted(resource, name));
        }
    }

    /// Checks the permission for a routing key on a topic exchange.
    void checkTopicPermission(
            TopologyView view, String vhost, String exchange, Operation operation, String key)
            throws ManagementApiException {
        if (!isAdministrator() && !view.isTopicPermitted(name, vhost, exchange, operation, key)) {
            AuditLog.denied(
                    name,
                    "%s on topic '%s' in exchange '%s' in vhost '%s'"
                            .formatted(operation, key, exchange, vhost),
                    "no permission");
            throw ManagementApiException.notAuthorised(
                    "ACCESS_REFUSED - access to topic '%s' in exchange '%s' in vhost '%s' refused for user '%s'"
                            .formatted(key, exchange, vhost, name));
        }
    }
}
