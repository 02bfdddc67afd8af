package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessOutcome;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.AdminServices;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// `/api/v1/access`: shows which ports require authentication and which clients use the open ones,
/// and closes or opens a port by name. A closed port requires credentials.
public final class AccessCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final int MAX_CLIENTS = 1_000;
    private static final String PATH = "/api/v1/access";
    private static final String MESSAGING = "messaging";
    public static final String USERS = "users";

    /// Heads that require credentials as soon as any user exists, and cannot be closed by name.
    public static final List<String> HEADS_CLOSED_BY_USERS = List.of("kafka", "dtm", "dtm-grpc", "seata");

    public static final String ANY_LOCAL_CLIENT = "everybody on this machine";

    private final AdminServices services;

    public AccessCalls(AdminServices services) {
        this.services = services;
    }

    public List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(HttpMethod.GET, PATH, AdminPermission.READ, this::show),
                new AdminRoute(HttpMethod.PUT, PATH, AdminPermission.ADMINISTER, this::update));
    }

    /// Returns whether a port requires credentials. Every port does if the node is not bound to
    /// loopback, regardless of configuration. The HTTP port also does behind a proxy, which makes
    /// every client appear local.
    public static boolean requiresAuth(AdminServices services, AuthPort port) {
        return !services.loopback()
                || (port == AuthPort.HTTP && services.publicUrl() != null)
                || services.access().portPolicy().closed().contains(port);
    }

    /// Describes who can connect to each port, keyed by port name.
    ///
    /// @param heads the addresses of the listening heads, by name
    public static Map<String, String> accessByPort(AdminServices services, @Nullable Object heads) {
        Map<String, String> accessByPort = new LinkedHashMap<>();
        for (AuthPort port : AuthPort.values()) {
            accessByPort.put(
                    port.externalName(), requiresAuth(services, port) ? USERS : ANY_LOCAL_CLIENT);
        }
        boolean users = !services.loopback() || services.access().isAuthRequired();
        accessByPort.put(MESSAGING, users ? USERS : "guest on this machine");
        if (heads instanceof Map<?, ?> addresses) {
            for (String head : HEADS_CLOSED_BY_USERS) {
                if (addresses.containsKey(head)) {
                    accessByPort.put(
                            head, services.access().isAuthRequired() ? USERS : ANY_LOCAL_CLIENT);
                }
            }
        }
        return accessByPort;
    }

    private void show(AdminRequest request) {
        AccessControl access = services.access();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("users", access.isAuthRequired());
        fields.put("openTo", accessByPort(services, services.overview().get().get("addresses")));
        fields.put(
                "keptOpen",
                access.portPolicy().keptOpen().stream()
                        .map(AuthPort::externalName)
                        .sorted()
                        .toList());
        fields.put("clients", unauthenticatedClients(request));
        request.respond(200, fields);
    }

    /// Lists the clients of ports that do not require credentials. Those ports ignore credentials,
    /// so some of these clients may already send valid ones.
    private List<Map<String, Object>> unauthenticatedClients(AdminRequest request) {
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        for (String namespace : services.registry().namespaces()) {
            if (!request.principal().canAccess(namespace)) {
                continue;
            }
            for (ServiceInstancesView service :
                    services.registry().view(namespace).services().values()) {
                String name =
                        namespace.equals(InstanceKey.DEFAULT_NAMESPACE)
                                ? service.service()
                                : namespace + "/" + service.service();
                for (RegisteredInstance instance : service.instances()) {
                    AuthPort port = portOf(instance);
                    if (!requiresAuth(services, port)) {
                        count(counts, port.externalName(), name);
                    }
                }
            }
        }
        if (services.messaging() != null && !services.access().isAuthRequired()) {
            for (ClientConnection connection : services.messaging().clients().connections()) {
                count(counts, MESSAGING, connection.info().user());
            }
        }
        List<Map<String, Object>> clients = new ArrayList<>();
        counts.forEach(
                (port, names) ->
                        names.forEach(
                                (name, count) ->
                                        clients.add(
                                                Map.of(
                                                        "port", port, "name", name, "count",
                                                        count))));
        return clients.size() <= MAX_CLIENTS ? clients : clients.subList(0, MAX_CLIENTS);
    }

    private static void count(Map<String, Map<String, Integer>> counts, String port, String name) {
        counts.computeIfAbsent(port, _ -> new TreeMap<>()).merge(name, 1, Integer::sum);
    }

    /// An instance of a streaming client has a lease holder other than itself.
    private static AuthPort portOf(RegisteredInstance instance) {
        return instance.holder().equals(instance.key().instanceId())
                ? AuthPort.EUREKA
                : AuthPort.GRPC;
    }

    private void update(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    List<String> close = body.stringList("close");
                    List<String> open = body.stringList("open");
                    body.rejectUnknownFields();
                    if ((close == null) == (open == null)) {
                        throw new BadRequestException(
                                "body", "specify exactly one of 'close' and 'open'", "close, open");
                    }
                    if (close != null) {
                        List<AuthPort> ports = parsePorts(close);
                        services.access().closePorts(ports, responder(request, "closed", ports));
                    } else if (open != null) {
                        open(request, parsePorts(open));
                    }
                });
    }

    private void open(AdminRequest request, List<AuthPort> ports) {
        boolean proxied = services.publicUrl() != null && ports.contains(AuthPort.HTTP);
        if (services.loopback() && !proxied) {
            services.access().openPorts(ports, responder(request, "open", ports));
        } else {
            request.respondError(
                    409,
                    "network",
                    "cannot open the port: other machines can reach it, so it requires credentials",
                    "opening it on a node bound to loopback (for http, also without http.public-url)");
        }
    }

    private Consumer<AccessOutcome> responder(
            AdminRequest request, String state, List<AuthPort> ports) {
        List<String> names = ports.stream().map(AuthPort::externalName).toList();
        return UserChangeResponses.responder(
                request,
                "ports " + String.join(", ", names) + " = " + state,
                200,
                Map.of(state, names));
    }

    private static List<AuthPort> parsePorts(List<String> names) throws BadRequestException {
        List<AuthPort> ports = new ArrayList<>();
        for (String name : names) {
            AuthPort port = AuthPort.of(name);
            if (port == null) {
                throw new BadRequestException("port", "unknown port '" + name + "'", portNames());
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

    /// Returns the open ports that creating a non-CLIENT user would close, for the response to that
    /// request.
    public static List<String> portsClosedByNewUser(AdminServices services) {
        PortAuthPolicy current = services.access().portPolicy();
        return services.loopback()
                ? current.closeAll().closed().stream()
                        .filter(port -> !current.closed().contains(port))
                        .map(AuthPort::externalName)
                        .toList()
                : List.of();
    }
}
