package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessOutcome;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.InstanceKey;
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

/// `/api/v1/access`: what is open to whom, who uses what is open, and the call that closes a port by its name.
final class AccessCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final int MAX_CLIENTS = 1_000;
    private static final String PATH = "/api/v1/access";
    private static final String MESSAGING = "messaging";
    static final String USERS = "users";

    /// Heads that ask for credentials as soon as there are users, and are not closed by name.
    static final List<String> CLOSED_BY_USERS = List.of("kafka", "dtm", "dtm-grpc", "seata");

    static final String ALL = "everybody on this machine";

    private final AdminServices services;

    AccessCalls(AdminServices services) {
        this.services = services;
    }

    List<Route> routes() {
        return List.of(
                new Route(HttpMethod.GET, PATH, Right.READ, this::show),
                new Route(HttpMethod.PUT, PATH, Right.USERS, this::change));
    }

    /// Whether a port asks for credentials: beyond loopback each does, whatever was said, and this one behind a proxy, which makes everybody come from this
    /// machine.
    static boolean isClosed(AdminServices services, AuthPort port) {
        return !services.loopback()
                || (port == AuthPort.HTTP && services.publicUrl() != null)
                || services.access().portPolicy().closed().contains(port);
    }

    /// Who may come in where, in words, by the name of the port.
    ///
    /// @param heads addresses of those that listen, by name
    static Map<String, String> openTo(AdminServices services, @Nullable Object heads) {
        Map<String, String> to = new LinkedHashMap<>();
        for (AuthPort port : AuthPort.values()) {
            to.put(port.externalName(), isClosed(services, port) ? USERS : ALL);
        }
        boolean users = !services.loopback() || services.access().isAuthRequired();
        to.put(MESSAGING, users ? USERS : "guest on this machine");
        if (heads instanceof Map<?, ?> named) {
            for (String head : CLOSED_BY_USERS) {
                if (named.containsKey(head)) {
                    to.put(head, services.access().isAuthRequired() ? USERS : ALL);
                }
            }
        }
        return to;
    }

    private void show(AdminRequest request) {
        AccessControl access = services.access();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("users", access.isAuthRequired());
        fields.put("openTo", openTo(services, services.overview().get().get("addresses")));
        fields.put(
                "keptOpen", access.portPolicy().keptOpen().stream().map(AuthPort::externalName).sorted().toList());
        fields.put("clients", clients(request));
        request.answer(200, fields);
    }

    /// Who came in where nobody is asked for credentials: what they send is not looked at there, so some may have good ones.
    private List<Map<String, Object>> clients(AdminRequest request) {
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        for (String namespace : services.registry().namespaces()) {
            if (!request.principal().reaches(namespace)) {
                continue;
            }
            for (ServiceInstancesView service : services.registry().view(namespace).services().values()) {
                String name =
                        namespace.equals(InstanceKey.DEFAULT_NAMESPACE)
                                ? service.service()
                                : namespace + "/" + service.service();
                for (RegisteredInstance instance : service.instances()) {
                    AuthPort port = port(instance);
                    if (!isClosed(services, port)) {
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

    /// Somebody else beats for the instances of a streaming client.
    private static AuthPort port(RegisteredInstance instance) {
        return instance.holder().equals(instance.key().instanceId()) ? AuthPort.EUREKA : AuthPort.GRPC;
    }

    private void change(AdminRequest request) {
        request.body(
                BODY_BYTES,
                body -> {
                    List<String> close = body.textList("close");
                    List<String> open = body.textList("open");
                    body.noOthers();
                    if ((close == null) == (open == null)) {
                        throw new BadRequestException(
                                "body", "say either what to close or what to open", "close, open");
                    }
                    if (close != null) {
                        List<AuthPort> ports = ports(close);
                        services.access().closePorts(ports, done(request, "closed", ports));
                    } else if (open != null) {
                        open(request, ports(open));
                    }
                });
    }

    private void open(AdminRequest request, List<AuthPort> ports) {
        boolean proxied = services.publicUrl() != null && ports.contains(AuthPort.HTTP);
        if (services.loopback() && !proxied) {
            services.access().openPorts(ports, done(request, "open", ports));
        } else {
            request.error(
                    409,
                    "network",
                    "others can reach that port, so it asks for credentials",
                    "a node that is bound to loopback, and for http no http.public-url");
        }
    }

    private Consumer<AccessOutcome> done(AdminRequest request, String state, List<AuthPort> ports) {
        List<String> words = ports.stream().map(AuthPort::externalName).toList();
        return UserAnswers.done(
                request,
                "ports " + String.join(", ", words) + " = " + state,
                200,
                Map.of(state, words));
    }

    private static List<AuthPort> ports(List<String> words) throws BadRequestException {
        List<AuthPort> ports = new ArrayList<>();
        for (String word : words) {
            AuthPort port = AuthPort.of(word);
            if (port == null) {
                throw new BadRequestException("port", "there is no port '" + word + "'", names());
            }
            ports.add(port);
        }
        if (ports.isEmpty()) {
            throw new BadRequestException("port", "no port is named", names());
        }
        return ports;
    }

    private static String names() {
        return Arrays.stream(AuthPort.values()).map(AuthPort::externalName).collect(Collectors.joining(", "));
    }

    /// What a new user of that kind closes, for the answer that tells of it.
    static List<String> closedByNewUser(AdminServices services) {
        PortAuthPolicy now = services.access().portPolicy();
        return services.loopback()
                ? now.closeAll().closed().stream()
                        .filter(port -> !now.closed().contains(port))
                        .map(AuthPort::externalName)
                        .toList()
                : List.of();
    }
}
