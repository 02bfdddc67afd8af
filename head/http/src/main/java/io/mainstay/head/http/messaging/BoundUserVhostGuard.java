package io.mainstay.head.http.messaging;

import io.mainstay.access.api.Authorizer;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// Limits a user that is bound to namespaces to its permissions in virtual hosts, with the rules of
/// AMQP. Other users are limited only by their role. Each `authorize` method responds with 403 and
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
        return vhost.equals(request.principal().openVhost());
    }

    boolean authorizeAccess(String vhost) {
        return require(isVisible(vhost), "access virtual host '" + vhost + "'");
    }

    boolean authorize(String vhost, Operation operation, String resource) {
        return !request.principal().isBound()
                || require(
                        isOpen(vhost)
                                || view.isPermittedOutsideMqtt(user(), vhost, operation, resource),
                        "%s '%s' in virtual host '%s'"
                                .formatted(
                                        operation.name().toLowerCase(Locale.ROOT),
                                        resource.isEmpty() ? "amq.default" : resource,
                                        vhost));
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

    boolean authorizeChange(TopologyChange change) {
        return !request.principal().isBound()
                || (authorizeByPermissions(change)
                        && VhostPermissionGuard.authorizeTopic(
                                request,
                                new TopicStreamGuard(
                                                view, Authorizer.topicWriter(request.principal()))
                                        .findForChange(change)));
    }

    private boolean authorizeByPermissions(TopologyChange change) {
        return switch (change) {
            case TopologyChange.DeclareQueue queue ->
                    authorizeDeclare(
                                    queue.vhost(),
                                    queue.name(),
                                    queue.arguments().get("x-dead-letter-exchange"))
                            && (!(queue.arguments().get(QueueView.COLOCATE_WITH)
                                            instanceof String partner)
                                    || authorize(queue.vhost(), Operation.READ, partner));
            case TopologyChange.DeclareExchange exchange ->
                    authorizeDeclare(
                            exchange.vhost(),
                            exchange.name(),
                            exchange.arguments().get("alternate-exchange"));
            case TopologyChange.DeleteExchange delete ->
                    authorize(delete.vhost(), Operation.CONFIGURE, delete.name());
            case TopologyChange.Bind bind ->
                    authorizeBinding(bind.vhost(), bind.source(), bind.destination());
            case TopologyChange.Unbind unbind ->
                    authorizeBinding(unbind.vhost(), unbind.source(), unbind.destination());
            case TopologyChange.PutPolicy policy ->
                    authorizePolicy(policy.vhost(), policy.operator());
            case TopologyChange.DeletePolicy policy ->
                    authorizePolicy(policy.vhost(), policy.operator());
            case TopologyChange.PutVhost vhost -> authorizeWholeVhost(vhost.name());
            case TopologyChange.DeleteVhost vhost -> authorizeWholeVhost(vhost.name());
            default -> require(false, "make this change");
        };
    }

    /// @param exchange the dead letter or alternate exchange, which receives the resource's messages
    private boolean authorizeDeclare(String vhost, String name, @Nullable Object exchange) {
        return authorize(vhost, Operation.CONFIGURE, name)
                && (!(exchange instanceof String target) || authorizeBinding(vhost, name, target));
    }

    boolean mayBind(TopologyChange.Bind bind) {
        String vhost = bind.vhost();
        return !request.principal().isBound()
                || isOpen(vhost)
                || (view.isPermittedOutsideMqtt(user(), vhost, Operation.READ, bind.source())
                        && view.isPermittedOutsideMqtt(
                                user(), vhost, Operation.WRITE, bind.destination())
                        && view.isTopicPermitted(
                                user(), vhost, bind.source(), Operation.READ, bind.routingKey()));
    }

    boolean authorizeBinding(String vhost, String source, String destination) {
        return authorize(vhost, Operation.READ, source)
                && authorize(vhost, Operation.WRITE, destination);
    }

    /// Operator policies are the limits that the cluster's operators set for a virtual host.
    private boolean authorizePolicy(String vhost, boolean isOperatorPolicy) {
        return require(!isOperatorPolicy, "change operator policies") && authorizeWholeVhost(vhost);
    }

    boolean authorizeWholeVhost(String vhost) {
        return require(
                !request.principal().isBound()
                        || isOpen(vhost)
                        || view.hasFullPermissions(user(), vhost),
                "change virtual host '"
                        + vhost
                        + "' or its policies, which needs '.*' to configure, write and read");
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
