package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Resource;
import io.mainstay.common.Result;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `/api/v1/access`: shows which ports require authentication and which clients use the open ones,
/// and closes or opens a port, for this machine or for networks. A closed port requires credentials.
final class AccessCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String PATH = "/api/v1/access";

    private final AccessControl access;
    private final PortAccess ports;
    private final ServiceRegistry registry;
    private final @Nullable ClusterTraffic traffic;

    /// @param traffic `null` if this node counts no connections
    AccessCalls(
            AccessControl access,
            PortAccess ports,
            ServiceRegistry registry,
            @Nullable ClusterTraffic traffic) {
        this.access = access;
        this.ports = ports;
        this.registry = registry;
        this.traffic = traffic;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        PATH,
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(AccessJson.class),
                        this::show),
                new AdminRoute(
                        HttpMethod.PUT,
                        PATH,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedPortsJson.class),
                        this::update));
    }

    private record FoundClients(List<AnonymousClientJson> clients, List<String> warnings) {}

    private void show(AdminRequest request) {
        request.whenDone(findAnonymousClients(request), found -> show(request, found));
    }

    private void show(AdminRequest request, FoundClients found) {
        List<String> keptOpen =
                access.portPolicy().keptOpen().stream()
                        .map(AuthPort::externalName)
                        .sorted()
                        .toList();
        request.respond(
                200,
                new AccessJson(
                        access.isAuthRequired(),
                        ports.describe(),
                        keptOpen,
                        networkRules(request),
                        found.clients(),
                        found.warnings()));
    }

    private List<NetworkRuleJson> networkRules(AdminRequest request) {
        return access.networkRules().stream()
                .filter(rule -> request.principal().canAccess(rule.namespace()))
                .map(NetworkRuleJson::of)
                .toList();
    }

    private CompletableFuture<FoundClients> findAnonymousClients(AdminRequest request) {
        Map<String, String> open = ports.openProtocols();
        Map<String, String> ruled = ports.networkProtocols();
        if (open.isEmpty() && ruled.isEmpty()) {
            return CompletableFuture.completedFuture(new FoundClients(List.of(), List.of()));
        }
        AnonymousClients clients =
                new AnonymousClients(open, ruled, access.networkRules(), request.principal());
        clients.addInstances(registry);
        if (traffic == null) {
            return CompletableFuture.completedFuture(new FoundClients(clients.toJson(), List.of()));
        }
        String agent = Objects.requireNonNullElse(request.http().getHeader("User-Agent"), "");
        ClusterTraffic nodes = traffic;
        var totals = nodes.protocols();
        // In this order, so that a client that disconnects meanwhile is in one of the lists.
        return nodes.connections("", "")
                .thenCompose(
                        connections ->
                                totals.thenCombine(
                                        nodes.recentNetworkClients(),
                                        (counts, recent) -> {
                                            clients.addConnections(
                                                    connections, counts.all(), agent);
                                            clients.addRecent(recent.all(), connections.all());
                                            return new FoundClients(
                                                    clients.toJson(),
                                                    Stream.concat(
                                                                    counts.warnings().stream(),
                                                                    recent.warnings().stream())
                                                            .distinct()
                                                            .toList());
                                        }));
    }

    private record AccessBody(
            @Nullable List<String> close,
            @Nullable List<String> open,
            @Nullable List<String> networks,
            @Nullable String role,
            @Nullable String namespace) {}

    private void update(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                AccessBody.class,
                body -> {
                    List<String> close = body.close();
                    List<String> open = body.open();
                    List<String> networks = body.networks();
                    String role = body.role();
                    String namespace = body.namespace();
                    if ((role != null || namespace != null) && (open == null || networks == null)) {
                        throw new BadRequestException(
                                "body",
                                "'role' and 'namespace' apply only when a port is opened to networks",
                                "open with networks");
                    }
                    if ((close == null) == (open == null)) {
                        throw new BadRequestException(
                                "body", "specify exactly one of 'close' and 'open'", "close, open");
                    }
                    if (close != null) {
                        close(
                                request,
                                NetworkRuleParser.protocols(close),
                                networks == null
                                        ? List.of()
                                        : NetworkRuleParser.networks(networks));
                    } else if (open != null && networks != null) {
                        openToNetworks(
                                request,
                                NetworkRuleParser.rules(
                                        NetworkRuleParser.protocols(open),
                                        NetworkRuleParser.networks(networks),
                                        role == null ? "" : role,
                                        namespace == null
                                                ? Resource.DEFAULT_NAMESPACE
                                                : namespace));
                    } else if (open != null) {
                        open(request, parsePorts(open));
                    }
                });
    }

    private void openToNetworks(AdminRequest request, List<NetworkRule> rules) {
        List<String> names =
                rules.stream().map(rule -> rule.protocol().externalName()).distinct().toList();
        String description =
                "access without credentials: "
                        + rules.stream()
                                .map(NetworkRule::describe)
                                .collect(Collectors.joining(", "));
        access.putNetworkRules(
                rules,
                UserChangeResponses.responder(
                        request,
                        description,
                        200,
                        revision -> new ChangedPortsJson(null, names, revision)));
    }

    /// @param networks empty to close the ports to all networks, and to this machine
    private void close(
            AdminRequest request, List<ClientProtocol> protocols, List<String> networks) {
        List<String> names = protocols.stream().map(ClientProtocol::externalName).toList();
        String scope = networks.isEmpty() ? "" : " for " + String.join(", ", networks);
        Consumer<Result<Long>> done =
                UserChangeResponses.responder(
                        request,
                        "ports " + String.join(", ", names) + " = closed" + scope,
                        200,
                        revision -> new ChangedPortsJson(names, null, revision));
        List<AuthPort> local =
                Arrays.stream(AuthPort.values())
                        .filter(port -> names.contains(port.externalName()))
                        .toList();
        if (!networks.isEmpty()) {
            access.removeNetworkRules(protocols, networks, done);
        } else if (access.networkRules().stream()
                .noneMatch(rule -> protocols.contains(rule.protocol()))) {
            access.closePorts(local, done);
        } else {
            access.removeNetworkRules(
                    protocols,
                    networks,
                    removed -> {
                        if (removed.isApplied()) {
                            access.closePorts(local, done);
                        } else {
                            done.accept(removed);
                        }
                    });
        }
    }

    private void open(AdminRequest request, List<AuthPort> requested) {
        if (requested.stream().noneMatch(ports::isExposed)) {
            access.openPorts(requested, openedResponder(request, requested));
        } else {
            request.respondError(
                    409,
                    "network",
                    "cannot open the port: other machines can reach it, so it requires credentials",
                    "opening it to networks, or on a node bound to loopback (for http, also without http.public-url)");
        }
    }

    private static Consumer<Result<Long>> openedResponder(
            AdminRequest request, List<AuthPort> ports) {
        List<String> names = ports.stream().map(AuthPort::externalName).toList();
        return UserChangeResponses.responder(
                request,
                "ports " + String.join(", ", names) + " = open",
                200,
                revision -> new ChangedPortsJson(null, names, revision));
    }

    private static List<AuthPort> parsePorts(List<String> names) throws BadRequestException {
        List<AuthPort> ports = new ArrayList<>();
        for (String name : names) {
            AuthPort port = AuthPort.of(name);
            if (port == null) {
                throw new BadRequestException(
                        "port",
                        ClientProtocol.of(name) == null
                                ? "unknown port '" + name + "'"
                                : "port '" + name + "' can be opened only to networks",
                        portNames());
            }
            ports.add(port);
        }
        if (ports.isEmpty()) {
            throw new BadRequestException("port", "the list of ports is empty", portNames());
        }
        return ports;
    }

    private static String portNames() {
        return Arrays.stream(AuthPort.values())
                .map(AuthPort::externalName)
                .collect(Collectors.joining(", "));
    }
}
