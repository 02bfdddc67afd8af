package io.mainstay.head.http.router;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.common.Check;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.NodeHeads;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reports which of the node's ports require credentials. Thread-safe.
public final class PortAccess {

    /// The name that stands for all messaging ports.
    public static final String MESSAGING = "messaging";

    private static final String USERS = "users";
    private static final String USERS_AND_NETWORKS = "users and open networks";
    private static final String ANY_LOCAL_CLIENT = "everybody on this machine";
    private static final String ANY_CLIENT = "everybody";

    private final AccessControl access;
    private final NodeHeads heads;
    private final boolean loopback;
    private final boolean proxied;

    PortAccess(AccessControl access, NodeHeads heads, boolean loopback, boolean proxied) {
        this.access = access;
        this.heads = heads;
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
        for (String port : networkProtocols().values()) {
            accessByPort.replace(port, USERS, USERS_AND_NETWORKS);
        }
        heads.endpointsWithoutLogin().forEach(id -> accessByPort.put(id, ANY_CLIENT));
        return accessByPort;
    }

    /// Like [#openProtocols], for those that have network rules.
    public Map<String, String> networkProtocols() {
        Set<ClientProtocol> ruled =
                access.networkRules().stream()
                        .map(NetworkRule::protocol)
                        .collect(Collectors.toSet());
        return protocolsOf(head -> ruled.contains(ClientProtocol.ofListener(head.name())));
    }

    /// Returns the protocols that require credentials once the first user exists.
    public List<String> closedByFirstUser() {
        List<String> closed = new ArrayList<>(List.of(MESSAGING));
        closed.addAll(listeningHeadsClosedByUsers());
        return closed;
    }

    private List<String> listeningHeadsClosedByUsers() {
        return heads.running().stream()
                .filter(head -> head.login() == HeadLogin.WITH_FIRST_USER)
                .map(HeadFactory::name)
                .toList();
    }

    /// Returns the protocols whose clients need no credentials now, although they can be required. Each
    /// maps to its port's name in [#describe].
    public Map<String, String> openProtocols() {
        return protocolsOf(this::isOpen);
    }

    private Map<String, String> protocolsOf(Predicate<HeadFactory> isIncluded) {
        Map<String, String> portByProtocol = new HashMap<>();
        for (HeadFactory head : heads.all()) {
            if (isIncluded.test(head)) {
                String port = head.login() == HeadLogin.MESSAGING ? MESSAGING : head.name();
                head.protocols().forEach(protocol -> portByProtocol.put(protocol, port));
            }
        }
        return portByProtocol;
    }

    private boolean isOpen(HeadFactory head) {
        return switch (head.login()) {
            case NONE -> false;
            case WITH_FIRST_USER, MESSAGING -> loopback && !access.isAuthRequired();
            case WHILE_CLOSED ->
                    !requiresAuth(
                            Check.present(AuthPort.of(head.name()), "the head is no AuthPort"));
        };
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
