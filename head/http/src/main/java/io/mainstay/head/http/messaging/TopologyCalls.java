package io.mainstay.head.http.messaging;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyVersions;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Manages virtual hosts, exchanges, bindings, policies and permissions under `/api/v1/messaging`.
final class TopologyCalls {

    private static final String BASE = "/api/v1/messaging/";

    private static final ListPager<ExchangeView, ExchangeSummaryJson> EXCHANGES =
            new ListPager<>(
                    ExchangeView::name,
                    Map.of(
                            "name",
                            Comparator.comparing(ExchangeView::name),
                            "type",
                            Comparator.comparing(ExchangeView::type)),
                    ExchangeSummaryJson::of);

    private static final ListPager<BindingView, BindingSummaryJson> BINDINGS =
            new ListPager<>(
                    binding ->
                            binding.source()
                                    + " "
                                    + binding.routingKey()
                                    + " "
                                    + binding.destination(),
                    Map.of(
                            "source",
                            Comparator.comparing(BindingView::source),
                            "destination",
                            Comparator.comparing(BindingView::destination)),
                    BindingSummaryJson::of);

    private TopologyCalls() {}

    static List<AdminRoute> routes(MessagingCallSupport support, AccessControl access) {
        String vhost = BASE + "vhosts/{vhost}";
        String exchange = BASE + "exchanges/{exchange}";
        String policy = BASE + "policies/{policy}";
        String permission = BASE + "permissions/{user}";
        List<AdminRoute> routes = new ArrayList<>();
        routes.add(
                support.route(
                        HttpMethod.GET,
                        BASE + "vhosts",
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(VhostSummaryJson.class),
                        TopologyCalls::listVhosts));
        routes.add(
                support.route(
                        HttpMethod.GET,
                        vhost,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(VhostSummaryJson.class),
                        TopologyCalls::showVhost));
        routes.add(
                support.route(
                        HttpMethod.PUT,
                        vhost,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        TopologyCalls::putVhost));
        routes.add(
                support.route(
                        HttpMethod.DELETE,
                        vhost,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        (request, messaging) ->
                                MessagingCallSupport.remove(
                                        request,
                                        messaging,
                                        new TopologyChange.DeleteVhost(request.pathParam(0)),
                                        "virtual host " + request.pathParam(0),
                                        "virtual host not found: '" + request.pathParam(0) + "'")));
        routes.add(
                support.vhostRoute(
                        HttpMethod.GET,
                        BASE + "exchanges",
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(ExchangeSummaryJson.class),
                        (request, messaging, vhostView) ->
                                EXCHANGES.respond(request, vhostView.exchanges())));
        routes.add(
                support.vhostRoute(
                        HttpMethod.GET,
                        exchange,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(ExchangeDetailsJson.class),
                        (request, messaging, vhostView) ->
                                showExchange(request, messaging, vhostView)));
        routes.add(
                support.vhostRoute(
                        HttpMethod.PUT,
                        exchange,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        MessagingCallSupport.ifConfigurable(TopologyCalls::declareExchange)));
        routes.add(
                support.vhostRoute(
                        HttpMethod.DELETE,
                        exchange,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        (request, messaging, vhostView) ->
                                MessagingCallSupport.remove(
                                        request,
                                        messaging,
                                        new TopologyChange.DeleteExchange(
                                                vhostView.name(),
                                                request.pathParam(0),
                                                request.queryFlag("ifUnused")),
                                        "exchange " + request.pathParam(0),
                                        notFoundMessage("exchange", request, vhostView))));
        routes.add(
                support.vhostRoute(
                        HttpMethod.GET,
                        BASE + "bindings",
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(BindingSummaryJson.class),
                        (request, messaging, vhostView) ->
                                BINDINGS.respond(request, findBindings(request, vhostView))));
        for (boolean bind : new boolean[] {true, false}) {
            routes.add(
                    support.vhostRoute(
                            HttpMethod.POST,
                            BASE + (bind ? "bindings" : "bindings/remove"),
                            MessagingCallSupport.OPERATE,
                            ResponseType.of(ChangedTopologyJson.class),
                            (request, messaging, vhostView) ->
                                    request.readBody(
                                            MessagingCallSupport.BODY_BYTES,
                                            body ->
                                                    bind(
                                                            request, messaging, vhostView, body,
                                                            bind))));
        }
        routes.add(
                support.vhostRoute(
                        HttpMethod.GET,
                        BASE + "policies",
                        MessagingCallSupport.MONITOR,
                        ResponseType.pageOf(PolicySummaryJson.class),
                        TopologyCalls::listPolicies));
        routes.add(
                support.vhostRoute(
                        HttpMethod.GET,
                        policy,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(PolicySummaryJson.class),
                        TopologyCalls::showPolicy));
        routes.add(
                support.vhostRoute(
                        HttpMethod.PUT,
                        policy,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        TopologyCalls::putPolicy));
        routes.add(
                support.vhostRoute(
                        HttpMethod.DELETE,
                        policy,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        (request, messaging, vhostView) ->
                                MessagingCallSupport.remove(
                                        request,
                                        messaging,
                                        new TopologyChange.DeletePolicy(
                                                vhostView.name(),
                                                request.pathParam(0),
                                                request.queryFlag("operator")),
                                        "policy " + request.pathParam(0),
                                        notFoundMessage("policy", request, vhostView))));
        routes.add(
                support.route(
                        HttpMethod.GET,
                        BASE + "permissions",
                        AdminPermission.ADMINISTER,
                        ResponseType.pageOf(PermissionSummaryJson.class),
                        TopologyCalls::listPermissions));
        routes.add(
                support.route(
                        HttpMethod.GET,
                        permission,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(PermissionSummaryJson.class),
                        TopologyCalls::showPermission));
        routes.add(
                support.vhostRoute(
                        HttpMethod.PUT,
                        permission,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedTopologyJson.class),
                        (request, messaging, vhostView) ->
                                putPermission(request, messaging, vhostView, access)));
        routes.add(
                support.vhostRoute(
                        HttpMethod.DELETE,
                        permission,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedTopologyJson.class),
                        (request, messaging, vhostView) ->
                                MessagingCallSupport.remove(
                                        request,
                                        messaging,
                                        new TopologyChange.DeletePermission(
                                                request.pathParam(0), vhostView.name()),
                                        "permissions of " + request.pathParam(0),
                                        "user '%s' has no permissions in virtual host '%s'"
                                                .formatted(
                                                        request.pathParam(0), vhostView.name()))));
        return routes;
    }

    private static void listVhosts(AdminRequest request, Messaging messaging) {
        BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
        ListPager.of(VhostSummaryJson.class, VhostSummaryJson::name)
                .respond(
                        request,
                        guard.view().vhosts().stream()
                                .filter(vhost -> guard.isVisible(vhost.name()))
                                .map(VhostSummaryJson::of)
                                .toList());
    }

    private static void listPolicies(AdminRequest request, Messaging messaging, VhostView vhost) {
        ListPager.of(PolicySummaryJson.class, PolicySummaryJson::name)
                .respond(request, vhost.policies().stream().map(PolicySummaryJson::of).toList());
    }

    private static void listPermissions(AdminRequest request, Messaging messaging) {
        ListPager.of(PermissionSummaryJson.class, PermissionSummaryJson::user)
                .respond(
                        request,
                        messaging.topology().view().permissions().stream()
                                .map(PermissionSummaryJson::of)
                                .toList());
    }

    private static void showVhost(AdminRequest request, Messaging messaging) {
        String name = request.pathParam(0);
        BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
        if (!guard.authorizeAccess(name)) {
            return;
        }
        if (guard.view().vhost(name) instanceof VhostView vhost) {
            request.setVersion(TopologyVersions.of(name, vhost.profile()));
            request.respond(200, VhostSummaryJson.of(vhost));
        } else {
            MessagingCallSupport.respondNotFound(request, "virtual host " + name);
        }
    }

    private static void showPolicy(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        String name = request.pathParam(0);
        boolean operator = request.queryFlag("operator");
        if (vhost.policy(name, operator) instanceof PolicyView policy) {
            request.setVersion(TopologyVersions.of(policy));
            request.respond(200, PolicySummaryJson.of(policy));
        } else {
            MessagingCallSupport.respondNotFound(
                    request, (operator ? "operator policy " : "policy ") + name);
        }
    }

    private static void showPermission(AdminRequest request, Messaging messaging)
            throws BadRequestException {
        String user = request.pathParam(0);
        String vhost = MessagingCallSupport.vhostName(request);
        if (messaging.topology().view().permission(user, vhost)
                instanceof PermissionView permission) {
            request.setVersion(TopologyVersions.of(permission));
            request.respond(200, PermissionSummaryJson.of(permission));
        } else {
            MessagingCallSupport.respondNotFound(
                    request, "permissions of user " + user + " in virtual host " + vhost);
        }
    }

    private static void showExchange(AdminRequest request, Messaging messaging, VhostView vhost) {
        ExchangeView exchange = vhost.exchange(request.pathParam(0));
        if (exchange == null) {
            request.respondError(
                    404, "no-exchange", notFoundMessage("exchange", request, vhost), "");
        } else {
            request.respond(200, ExchangeDetailsJson.of(exchange, vhost, messaging));
        }
    }

    private record ExchangeBody(
            @Default(text = "direct") String type,
            @Default(flag = true) boolean durable,
            boolean autoDelete,
            boolean internal,
            ObjectNode arguments) {}

    private static void declareExchange(
            AdminRequest request, Messaging messaging, VhostView vhost) {
        String name = request.pathParam(0);
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                ExchangeBody.class,
                body -> {
                    TopologyChange declare =
                            new TopologyChange.DeclareExchange(
                                    vhost.name(),
                                    name,
                                    body.type(),
                                    body.durable(),
                                    body.autoDelete(),
                                    body.internal(),
                                    AdminFieldTableJson.fromJson(body.arguments()));
                    MessagingCallSupport.change(request, messaging, declare, "exchange " + name);
                });
    }

    private static String notFoundMessage(String kind, AdminRequest request, VhostView vhost) {
        return "%s '%s' not found in virtual host '%s'"
                .formatted(kind, request.pathParam(0), vhost.name());
    }

    /// Returns the bindings that match the query's `source` and `destination`, or all if it has
    /// neither. The destination is a queue, or an exchange with `toExchange=true`.
    private static List<BindingView> findBindings(AdminRequest request, VhostView vhost)
            throws BadRequestException {
        String source = request.query("source", "");
        String destination = request.query("destination", "");
        boolean toExchange = request.queryFlag("toExchange");
        if (destination.isEmpty()) {
            return source.isEmpty() ? vhost.bindings() : vhost.bindingsFrom(source);
        }
        return vhost.bindingsTo(destination, toExchange).stream()
                .filter(binding -> source.isEmpty() || binding.source().equals(source))
                .toList();
    }

    private static void bind(
            AdminRequest request,
            Messaging messaging,
            VhostView vhost,
            JsonRequestBody body,
            boolean bind)
            throws BadRequestException {
        String source = body.requiredString("source");
        String destination = body.requiredString("destination");
        if (!TopologyChangeGuard.of(request, messaging)
                .authorizeBinding(vhost.name(), source, destination)) {
            return;
        }
        boolean toExchange = body.booleanValue("toExchange", false);
        String key = body.string("routingKey", "");
        var arguments = AdminFieldTableJson.fromJson(body.object("arguments"));
        body.rejectUnknownFields();

        MessagingCallSupport.change(
                request,
                messaging,
                bind
                        ? new TopologyChange.Bind(
                                vhost.name(), source, destination, toExchange, key, arguments)
                        : new TopologyChange.Unbind(
                                vhost.name(),
                                source,
                                destination,
                                toExchange,
                                key,
                                storedArguments(
                                        vhost.bindingsTo(destination, toExchange),
                                        source,
                                        key,
                                        arguments)),
                "%s of '%s' to exchange '%s' with routing key '%s'"
                        .formatted(bind ? "binding" : "unbinding", destination, source, key));
    }

    /// Returns the arguments of the binding that is listed with the given ones. JSON has one kind of
    /// integer and no bytes or timestamps, but the types are a part of a binding's identity.
    private static FieldTable storedArguments(
            List<BindingView> bindings, String source, String key, FieldTable given) {
        List<FieldTable> candidates =
                bindings.stream()
                        .filter(
                                each ->
                                        each.source().equals(source)
                                                && each.routingKey().equals(key))
                        .map(BindingView::arguments)
                        .toList();
        return candidates.contains(given)
                ? given
                : candidates.stream()
                        .filter(stored -> AdminFieldTableJson.isListedAs(stored, given))
                        .findFirst()
                        .orElse(given);
    }

    private static void putPolicy(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (!TopologyChangeGuard.of(request, messaging).authorizePolicy(vhost.name(), false)) {
            return;
        }
        String name = request.pathParam(0);
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                PolicyBody.class,
                body ->
                        MessagingCallSupport.put(
                                request,
                                messaging,
                                parsePolicy(vhost, name, body),
                                "policy " + name));
    }

    private record PolicyBody(
            String pattern,
            @Default(text = "all") String applyTo,
            @Default(number = 0) int priority,
            ObjectNode definition,
            boolean operator) {}

    private static TopologyChange parsePolicy(VhostView vhost, String name, PolicyBody body)
            throws BadRequestException {
        return new TopologyChange.PutPolicy(
                vhost.name(),
                name,
                body.pattern(),
                body.applyTo(),
                body.priority(),
                AdminFieldTableJson.fromJson(body.definition()),
                body.operator());
    }

    private record VhostBody(
            @Default(text = "") String description, @Nullable String defaultQueueType) {}

    private static void putVhost(AdminRequest request, Messaging messaging) {
        if (!TopologyChangeGuard.of(request, messaging).authorizeVhost(request.pathParam(0))) {
            return;
        }
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                VhostBody.class,
                body -> putVhost(request, messaging, body.description(), body.defaultQueueType()));
    }

    /// @param type the default queue type; `null` keeps the current one
    private static void putVhost(
            AdminRequest request, Messaging messaging, String description, @Nullable String type)
            throws BadRequestException {
        String name = request.pathParam(0);
        VhostView current = messaging.topology().view().vhost(name);
        // Omitted fields come from the local view, which must therefore have the expected version.
        if (request.condition() instanceof WriteCondition.IfVersion expected
                && !expected.holds(
                        current == null ? null : TopologyVersions.of(name, current.profile()))) {
            request.rejectCondition(expected, "virtual host " + name);
            return;
        }
        VhostProfile profile = VhostProfile.of(current).withDescription(description);
        if (type != null) {
            profile = profile.withDefaultQueueType(parseQueueType(type));
        }
        MessagingCallSupport.put(
                request,
                messaging,
                new TopologyChange.PutVhost(name, profile),
                "virtual host " + name);
    }

    private static QueueView.Type parseQueueType(String value) throws BadRequestException {
        return switch (value) {
            case "classic" -> QueueView.Type.CLASSIC;
            case "quorum" -> QueueView.Type.QUORUM;
            case "stream" -> QueueView.Type.STREAM;
            default ->
                    throw new BadRequestException(
                            "body",
                            "unknown queue type '" + value + "'",
                            "classic, quorum, stream");
        };
    }

    private record PermissionBody(
            @Default(text = "") String configure,
            @Default(text = "") String write,
            @Default(text = "") String read) {}

    private static void putPermission(
            AdminRequest request, Messaging messaging, VhostView vhost, AccessControl access) {
        request.readBody(
                MessagingCallSupport.BODY_BYTES,
                PermissionBody.class,
                body -> {
                    TopologyChange put =
                            new TopologyChange.PutPermission(
                                    request.pathParam(0),
                                    vhost.name(),
                                    body.configure(),
                                    body.write(),
                                    body.read());
                    if (MessagingCallSupport.requireUser(request, access, request.pathParam(0))) {
                        MessagingCallSupport.put(
                                request, messaging, put, "permissions of " + request.pathParam(0));
                    }
                });
    }
}
