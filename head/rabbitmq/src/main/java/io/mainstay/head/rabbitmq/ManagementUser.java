package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.UserTags;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;

import java.util.List;

/// Who asks, with the tags that say what they may see and do. An administrator may everything, without permissions in virtual hosts too.
record ManagementUser(String name, List<String> tags) {

    /// The name of the default exchange where permissions are asked for.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    ManagementUser {
        tags = List.copyOf(tags);
    }

    boolean isAdministrator() {
        return tags.contains(UserTags.ADMINISTRATOR);
    }

    boolean isMonitor() {
        return isAdministrator() || tags.contains(UserTags.MONITORING);
    }

    boolean isPolicymaker() {
        return isAdministrator() || tags.contains(UserTags.POLICYMAKER);
    }

    boolean hasManagementAccess() {
        return isMonitor() || isPolicymaker() || tags.contains(UserTags.MANAGEMENT);
    }

    /// To read what is in the virtual host.
    boolean canViewVhost(TopologyView view, String vhost) {
        return isMonitor() || view.permission(name, vhost) != null;
    }

    /// To change what is in it, as far as permissions go.
    boolean canModifyVhost(TopologyView view, String vhost) {
        return isAdministrator() || view.permission(name, vhost) != null;
    }

    /// @throws ManagementApiException with RabbitMQ's sentence
    void checkPermission(TopologyView view, String vhost, Operation operation, String resource)
            throws ManagementApiException {
        String resourceName = resource.isEmpty() ? DEFAULT_EXCHANGE : resource;
        if (!isAdministrator() && !view.isPermitted(name, vhost, operation, resourceName)) {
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

    /// For the routing key at a topic exchange.
    void checkTopicPermission(
            TopologyView view, String vhost, String exchange, Operation operation, String key)
            throws ManagementApiException {
        if (!isAdministrator() && !view.isTopicPermitted(name, vhost, exchange, operation, key)) {
            throw ManagementApiException.notAuthorised(
                    "ACCESS_REFUSED - access to topic '%s' in exchange '%s' in vhost '%s' refused for user '%s'"
                            .formatted(key, exchange, vhost, name));
        }
    }
}
