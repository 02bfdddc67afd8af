package io.mainstay.head.http.router;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.head.base.NodeStatus;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reports which of the node's ports require credentials. Thread-safe.
public final class PortAccess {

    /// The name that stands for all messaging ports.
    public static final String MESSAGING = "messaging";

    private static final String USERS = "users";
    private static final String ANY_LOCAL_CLIENT = "everybody on this machine";

    /// Heads that require credentials as soon as any user exists, and cannot be closed by name.
    private static final List<String> HEADS_CLOSED_BY_USERS =
            List.of(
                    "kafka",
                    "rocketmq",
                    "rocketmq-grpc",
                    "dtm",
                    "dtm-grpc",
                    "seata",
                    "nacos",
                    "redis",
                    "spring-config",
                    "apollo");

    private final AccessControl access;
    private final NodeStatus node;
    private final boolean loopback;
    private final boolean proxied;

    PortAccess(AccessControl access, NodeStatus node, boolean loopback, boolean proxied) {
        this.access = access;
        this.node = node;
        this.loopback = loopback;
        this.proxied = proxied;
    }

    /// Returns whether a port requires credentials.
    public boolean requiresAuth(AuthPort port) {
        return isExposed(port) || access.portPolicy().closed().contains(port);
    }

    /// Returns whether other machines can reach a port, which then requires credentials regardless
    /// of configuration. That includes the HTTP port behind a proxy, which makes every client
    /// appear local.
    public boolean isExposed(AuthPort port) {
        return !loopback || (port == AuthPort.HTTP && proxied);
    }

    /// Describes who can connect to each port, keyed by port name.
    public Map<String, String> describe() {
        Map<String, String> accessByPort = new LinkedHashMap<>();
        for (AuthPort port : AuthPort.values()) {
            accessByPort.put(port.externalName(), requiresAuth(port) ? USERS : ANY_LOCAL_CLIENT);
        }
        boolean users = access.isAuthRequired();
        accessByPort.put(MESSAGING, users || !loopback ? USERS : "guest on this machine");
        for (String head : listeningHeadsClosedByUsers()) {
            accessByPort.put(head, users ? USERS : ANY_LOCAL_CLIENT);
        }
        return accessByPort;
    }

    /// Returns the protocols that require credentials once the first user exists.
    public List<String> closedByFirstUser() {
        List<String> closed = new ArrayList<>(List.of(MESSAGING));
        closed.addAll(listeningHeadsClosedByUsers());
        return closed;
    }

    private List<String> listeningHeadsClosedByUsers() {
        return HEADS_CLOSED_BY_USERS.stream()
                .filter(
                        head ->
                                node.addresses().containsKey(head)
                                        || node.addresses().containsKey(head + "-tls"))
                .toList();
    }

    /// Returns the open ports that creating a non-CLIENT user would close, for the response to that
    /// request.
    public List<String> closedByNewUser() {
        PortAuthPolicy current = access.portPolicy();
        return loopback
                ? current.closeAll().closed().stream()
                        .filter(port -> !current.closed().contains(port))
                        .map(AuthPort::externalName)
                        .toList()
                : List.of();
    }
}
