package io.mainstay.head.consul.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.NamespaceName;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Finds a request's route, and authenticates and authorizes its caller. Thread-safe once all routes are added.
public final class ConsulRouter {
    /// Consul's limit of a value, and of a transaction.
    public static final int MAX_VALUE_BYTES = 512 << 10;

    private static final String PREFIX = "/v1/";
    private static final List<String> UNSUPPORTED_PARAMETERS =
            List.of("peer", "partition", "sameness-group", "segment", "hash", "ingress");

    /// Path prefixes by feature.
    private static final Map<String, List<String>> UNSUPPORTED_PATHS =
            Map.of(
                    "the service mesh (Connect)",
                            List.of(
                                    "connect",
                                    "agent/connect",
                                    "catalog/connect",
                                    "health/connect",
                                    "health/ingress",
                                    "catalog/gateway-services",
                                    "config",
                                    "discovery-chain",
                                    "peering"),
                    "gossip (members, events and coordinates); see 'mainstay cluster'",
                            List.of(
                                    "agent/members",
                                    "agent/join",
                                    "agent/leave",
                                    "agent/force-leave",
                                    "event",
                                    "coordinate"),
                    "Consul's ACL API; see 'mainstay user'", List.of("acl", "agent/token"),
                    "prepared queries", List.of("query"),
                    "Consul's operator API; see 'mainstay cluster' and 'mainstay backup'",
                            List.of(
                                    "operator",
                                    "snapshot",
                                    "agent/reload",
                                    "agent/monitor",
                                    "agent/metrics",
                                    "agent/host"));

    private record Route(
            HttpMethod method, String path, boolean isPublic, Consumer<ConsulCall> handler) {
        boolean matches(String requested) {
            return path.endsWith("/") ? requested.startsWith(path) : requested.equals(path);
        }
    }

    private final List<Route> routes = new ArrayList<>();
    private final Authenticator authenticator;
    private final HttpAuthGate gate;
    private final HostHeaderCheck hosts;
    private final String datacenter;

    public ConsulRouter(Authenticator authenticator, HostHeaderCheck hosts, String datacenter) {
        this.authenticator = authenticator;
        this.hosts = hosts;
        this.datacenter = datacenter;
        gate =
                new HttpAuthGate(
                        authenticator,
                        (request, status, message) ->
                                HttpResponses.reject(
                                        request,
                                        status == 401 ? 403 : status,
                                        status == 401 ? "ACL not found: " + message : message));
    }

    /// @param path after `/v1/`. With a final slash, the rest is the [argument][ConsulCall#argument]
    public void add(
            HttpMethod method,
            String path,
            Action action,
            ResourceType type,
            Consumer<ConsulCall> handler) {
        routes.add(
                new Route(
                        method,
                        PREFIX + path,
                        false,
                        call -> {
                            call.authorize(action, type);
                            handler.accept(call);
                        }));
    }

    /// Adds a read of the registry.
    public void get(String path, Consumer<ConsulCall> handler) {
        add(HttpMethod.GET, path, Action.READ, ResourceType.SERVICE, handler);
    }

    /// Adds a write to the registry.
    public void put(String path, Consumer<ConsulCall> handler) {
        add(HttpMethod.PUT, path, Action.WRITE, ResourceType.SERVICE, handler);
    }

    public void getWithoutLogin(String path, Consumer<ConsulCall> handler) {
        routes.add(new Route(HttpMethod.GET, PREFIX + path, true, handler));
    }

    public void handle(HttpServerRequest request) {
        if (!authenticator.isRequired() && !hosts.isAllowed(request)) {
            HttpResponses.reject(
                    request, 403, "Invalid Host header; allowed: " + hosts.describeAllowedHosts());
            return;
        }
        String path;
        String token;
        try {
            path = URLDecoder.decode(String.valueOf(request.path()).replace("+", "%2B"), UTF_8);
            token = request.params(true).get("token");
        } catch (IllegalArgumentException malformed) {
            HttpResponses.reject(request, 400, "Invalid percent-encoding in the URL");
            return;
        }
        if (path.indexOf('\uFFFD') >= 0
                || String.valueOf(request.path()).chars().anyMatch(c -> c > 0x7F)) {
            HttpResponses.reject(request, 400, "The path must be percent-encoded UTF-8");
            return;
        }
        for (Route route : routes) {
            if (route.method.equals(request.method()) && route.matches(path)) {
                authenticate(
                        request,
                        route,
                        path,
                        token == null || token.isEmpty()
                                ? request.getHeader("X-Consul-Token")
                                : token);
                return;
            }
        }
        rejectUnknown(request, path);
    }

    private void authenticate(
            HttpServerRequest request, Route route, String path, @Nullable String token) {
        Handler<Principal> dispatch =
                principal -> {
                    ConsulCall call =
                            new ConsulCall(
                                    request,
                                    authenticator,
                                    principal,
                                    path.substring(route.path.length()));
                    call.run(
                            () -> {
                                validate(call);
                                route.handler.accept(call);
                            });
                };
        if (route.isPublic) {
            dispatch.handle(Principal.ANONYMOUS);
        } else if (token == null || token.isEmpty() || !authenticator.isRequired()) {
            gate.authenticate(request, dispatch);
        } else {
            gate.authenticate(request, new AuthCredentials.Bearer(token), dispatch);
        }
    }

    private void validate(ConsulCall call) {
        if (!NamespaceName.isValid(call.namespace())) {
            throw ConsulException.invalid("A namespace must have " + NamespaceName.RULE);
        }
        requireDatacenter(datacenter, call.parameter("dc"));
        if (call.has("stale") && call.has("consistent")) {
            throw ConsulException.invalid(
                    "Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        for (String name : UNSUPPORTED_PARAMETERS) {
            if (!call.parameter(name).isEmpty()) {
                throw ConsulException.unsupported("the parameter " + name);
            }
        }
    }

    public static void requireDatacenter(String own, String requested) {
        if (!requested.isEmpty() && !requested.equalsIgnoreCase(own)) {
            throw new ConsulException(
                    500,
                    "No path to datacenter \"%s\": consul.datacenter is \"%s\""
                            .formatted(requested, own));
        }
    }

    private void rejectUnknown(HttpServerRequest request, String path) {
        String allowed =
                routes.stream()
                        .filter(route -> route.matches(path))
                        .map(route -> route.method.name())
                        .collect(Collectors.joining(","));
        if (!allowed.isEmpty()) {
            request.response().putHeader("Allow", allowed);
            HttpResponses.reject(request, 405, "method %s not allowed".formatted(request.method()));
            return;
        }
        UNSUPPORTED_PATHS.entrySet().stream()
                .filter(
                        feature ->
                                feature.getValue().stream()
                                        .anyMatch(start -> path.startsWith(PREFIX + start)))
                .findAny()
                .ifPresentOrElse(
                        feature ->
                                HttpResponses.reject(
                                        request,
                                        501,
                                        "Mainstay does not support " + feature.getKey()),
                        () ->
                                HttpResponses.reject(
                                        request,
                                        404,
                                        "Invalid URL path: not a recognized HTTP API endpoint"));
    }
}
