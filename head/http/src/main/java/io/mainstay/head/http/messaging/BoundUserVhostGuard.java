package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;

import java.util.Locale;

/// Limits a user that is bound to namespaces to its permissions in virtual hosts, with the rules of
/// AMQP, where [TopologyChangeGuard] and [VhostPermissionGuard] do not limit every user. Each `authorize` method responds with 403 and
/// returns false if the request is denied.
public record BoundUserVhostGuard(AdminRequest request, TopologyView view) {

    public static BoundUserVhostGuard of(AdminRequest request, Messaging messaging) {
        return new BoundUserVhostGuard(request, messaging.topology().view());
    }

    public boolean isVisible(String vhost) {
        return !request.principal().isBound()
                || isOpen(vhost)
                || view.permission(user(), vhost) != null;
    }

    private boolean isOpen(String vhost) {
        return request.principal().hasOpenVhost(vhost);
    }

    boolean authorizeAccess(String vhost) {
        return require(isVisible(vhost), "access virtual host '" + vhost + "'");
    }

    boolean authorize(String vhost, Operation operation, String resource) {
        return !request.principal().isBound()
                || require(
                        isOpen(vhost)
                                || view.isPermittedOutsideMqtt(user(), vhost, operation, resource),
                        describe(vhost, operation, resource));
    }

    static String describe(String vhost, Operation operation, String resource) {
        return "%s '%s' in virtual host '%s'"
                .formatted(
                        operation.name().toLowerCase(Locale.ROOT),
                        resource.isEmpty() ? "amq.default" : resource,
                        vhost);
    }

    boolean authorizePublish(String vhost, ExchangeView exchange, String routingKey) {
        return authorize(vhost, Operation.WRITE, exchange.name())
                && (!request.principal().isBound()
                        || exchange.routing() != ExchangeView.Routing.TOPIC
                        || require(
                                view.isTopicPermitted(
                                        user(),
                                        vhost,
                                        exchange.name(),
                                        Operation.WRITE,
                                        routingKey),
                                "write topic '%s' in virtual host '%s'"
                                        .formatted(routingKey, vhost)));
    }

    private boolean require(boolean isPermitted, String operation) {
        if (!isPermitted) {
            request.denyByAcl(operation);
        }
        return isPermitted;
    }

    private String user() {
        return request.principal().name();
    }
}
