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
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

/// Lets every user but an admin make only the changes of queues, exchanges and bindings that it could
/// make over AMQP. Any of them can redirect messages: even a removal sends them to an alternate
/// exchange. Each `authorize` method responds with 403 and returns false if the request is denied.
record TopologyChangeGuard(AdminRequest request, TopologyView view) {

    static TopologyChangeGuard of(AdminRequest request, Messaging messaging) {
        return new TopologyChangeGuard(request, messaging.topology().view());
    }

    boolean authorizeChange(TopologyChange change) {
        return !request.isSubjectToAcls()
                || (authorizeByPermissions(change)
                        && VhostPermissionGuard.authorizeTopic(
                                request,
                                new TopicStreamGuard(
                                                view, Authorizer.topicWriter(request.principal()))
                                        .findForChange(change)));
    }

    /// Has no `default`, so that a new kind of change needs a decision.
    private boolean authorizeByPermissions(TopologyChange change) {
        return switch (change) {
            case TopologyChange.DeclareQueue queue -> authorizeQueue(queue);
            case TopologyChange.DeleteQueue delete ->
                    authorizeConfigure(delete.vhost(), delete.name());
            case TopologyChange.DeclareExchange exchange ->
                    authorizeDeclare(
                            exchange.vhost(),
                            exchange.name(),
                            exchange.arguments().get("alternate-exchange"));
            case TopologyChange.DeleteExchange delete ->
                    authorizeConfigure(delete.vhost(), delete.name());
            case TopologyChange.Bind bind ->
                    authorizeBinding(bind.vhost(), bind.source(), bind.destination())
                            && require(
                                    mayReadTopic(bind),
                                    "read topic '%s' of exchange '%s' in virtual host '%s'"
                                            .formatted(
                                                    bind.routingKey(),
                                                    bind.source(),
                                                    bind.vhost()));
            case TopologyChange.Unbind unbind ->
                    authorizeBinding(unbind.vhost(), unbind.source(), unbind.destination());
            case TopologyChange.PutPolicy policy ->
                    authorizePolicy(policy.vhost(), policy.operator());
            case TopologyChange.DeletePolicy policy ->
                    authorizePolicy(policy.vhost(), policy.operator());
            case TopologyChange.PutVhost vhost -> authorizeVhost(vhost.name());
            case TopologyChange.DeleteVhost vhost -> authorizeVhost(vhost.name());
            case TopologyChange.PutVhostLimit _,
                    TopologyChange.DeleteVhostLimit _,
                    TopologyChange.PutUserLimit _,
                    TopologyChange.DeleteUserLimit _ ->
                    require(!request.principal().isBound(), "change limits");
            case TopologyChange.PutPermission _,
                    TopologyChange.DeletePermission _,
                    TopologyChange.PutTopicPermission _,
                    TopologyChange.DeleteTopicPermission _ ->
                    require(false, "change permissions");
        };
    }

    private boolean authorizeQueue(TopologyChange.DeclareQueue queue) {
        String vhost = queue.vhost();
        return authorizeDeclare(
                        vhost, queue.name(), queue.arguments().get("x-dead-letter-exchange"))
                && (!view.createsTopicStream(vhost, queue.name(), queue.arguments())
                        || authorize(vhost, Operation.READ, queue.name()))
                && (!(queue.arguments().get(QueueView.COLOCATE_WITH) instanceof String partner)
                        || authorize(vhost, Operation.READ, partner));
    }

    /// @param exchange the dead letter or alternate exchange, which receives the resource's messages
    private boolean authorizeDeclare(String vhost, String name, @Nullable Object exchange) {
        return authorizeConfigure(vhost, name)
                && (!(exchange instanceof String target) || authorizeBinding(vhost, name, target));
    }

    boolean authorizeConfigure(String vhost, String name) {
        return authorize(vhost, Operation.CONFIGURE, name);
    }

    boolean authorizeBinding(String vhost, String source, String destination) {
        return authorize(vhost, Operation.READ, source)
                && authorize(vhost, Operation.WRITE, destination);
    }

    /// Decides on a binding that a declaration implies, without a response.
    boolean mayBind(TopologyChange.Bind bind) {
        return isPermitted(bind.vhost(), Operation.READ, bind.source())
                && isPermitted(bind.vhost(), Operation.WRITE, bind.destination())
                && mayReadTopic(bind);
    }

    /// Topic permissions apply to topic exchanges only.
    private boolean mayReadTopic(TopologyChange.Bind bind) {
        return isExempt(bind.vhost())
                || (view.vhost(bind.vhost()) instanceof VhostView vhost
                        && vhost.exchange(bind.source()) instanceof ExchangeView source
                        && source.routing() != ExchangeView.Routing.TOPIC)
                || view.isTopicPermitted(
                        user(), bind.vhost(), bind.source(), Operation.READ, bind.routingKey());
    }

    /// A policy can dead-letter the messages of any queue. Operator policies are the limits that the
    /// cluster's operators set for a virtual host.
    boolean authorizePolicy(String vhost, boolean isOperatorPolicy) {
        return require(
                        !isOperatorPolicy || !request.principal().isBound(),
                        "change operator policies")
                && authorizeAll(vhost);
    }

    /// Creating, describing or deleting a virtual host redirects no message.
    boolean authorizeVhost(String vhost) {
        return !request.principal().isBound() || authorizeAll(vhost);
    }

    private boolean authorizeAll(String vhost) {
        return require(
                isExempt(vhost) || view.hasFullPermissions(user(), vhost),
                "change virtual host '"
                        + vhost
                        + "' or its policies, which needs '.*' to configure, write and read");
    }

    private boolean authorize(String vhost, Operation operation, String resource) {
        return require(
                isPermitted(vhost, operation, resource),
                BoundUserVhostGuard.describe(vhost, operation, resource));
    }

    private boolean isPermitted(String vhost, Operation operation, String resource) {
        return isExempt(vhost) || view.isPermittedOutsideMqtt(user(), vhost, operation, resource);
    }

    private boolean isExempt(String vhost) {
        return !request.isSubjectToAcls() || request.principal().hasOpenVhost(vhost);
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
