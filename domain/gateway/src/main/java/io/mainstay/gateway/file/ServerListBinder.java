package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.plan.RouteDefinition;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Binds the instances that a file lists for a service, and Ribbon's other keys:
/// `NAME.ribbon.listOfServers`, `spring.cloud.discovery.client.simple.instances.NAME`.
final class ServerListBinder {

    private final PropertyNode root;
    private final PropertyNode simple;
    private final FileDiagnostics diagnostics;

    ServerListBinder(PropertyNode root, FileDiagnostics diagnostics) {
        this.root = root;
        this.simple = root.child("spring.cloud.discovery.client.simple.instances");
        this.diagnostics = diagnostics;
        check(root.child("ribbon"));
        ribbonClients().forEach(client -> check(root.child(client).child("ribbon")));
    }

    /// Returns the services that have Ribbon keys of their own.
    List<String> ribbonClients() {
        return root.children().stream()
                .filter(top -> top.child("ribbon").exists())
                .map(PropertyNode::name)
                .filter(name -> !name.equalsIgnoreCase("zuul"))
                .toList();
    }

    /// Returns a service's Ribbon key, or else the global one.
    PropertyNode ribbon(String service, String key) {
        PropertyNode serviceKey = root.child(service).child("ribbon").child(key);
        return serviceKey.exists() ? serviceKey : root.child("ribbon").child(key);
    }

    private void check(PropertyNode ribbon) {
        ribbon.leaves()
                .forEach(
                        (key, leaf) -> {
                            String name = SpringSettingsBinder.pattern(key);
                            if (leaf.hasValue() && selectsInstances(name, leaf)) {
                                diagnostics.unsupported(
                                        leaf,
                                        "instances come from the registry or from listOfServers, and are selected round-robin");
                            } else if (!name.matches(
                                    "(connect|read)timeout|maxautoretriesnextserver|listofservers")) {
                                diagnostics.ignored(leaf);
                            }
                        });
    }

    private static boolean selectsInstances(String name, PropertyNode leaf) {
        if (name.matches(
                "issecure|enablezone(affinity|exclusivity)|forceclientportconfiguration")) {
            return leaf.flag(false);
        }
        if (name.matches("nfloadbalancer(rule)?classname|niwsserverlistclassname")) {
            return !leaf.value().startsWith("com.netflix.");
        }
        return name.matches("niwsserverlistfilterclassname|.*vipaddress.*");
    }

    /// Returns the addresses listed for a service; an empty list means that the registry provides
    /// them.
    List<String> serversOf(String service) {
        List<String> servers = new ArrayList<>();
        PropertyNode listed = ribbon(service, "listOfServers");
        for (String server : listed.texts()) {
            String scheme =
                    server.contains("://") ? "" : server.endsWith(":443") ? "https://" : "http://";
            servers.add(
                    SpringRouteBinder.withoutUserInfo(scheme + server, listed.line(), diagnostics));
        }
        for (PropertyNode instance : simple.child(service).elements()) {
            String uri = instance.child("uri").text("");
            if (uri.isEmpty()) {
                boolean secure = instance.child("secure").flag(false);
                uri =
                        "%s://%s:%s"
                                .formatted(
                                        secure ? "https" : "http",
                                        instance.child("host").text(""),
                                        instance.child("port").text(secure ? "443" : "80"));
            }
            servers.add(SpringRouteBinder.withoutUserInfo(uri, instance.line(), diagnostics));
        }
        return servers;
    }

    /// Gives a route to `lb://service` the addresses that the file lists for that service.
    RouteDefinition apply(RouteDefinition route) {
        if (!route.uri().matches("(?i)lb:(\\w+:)?//[^/]+.*")) {
            return route;
        }
        String service = route.uri().split("[/?]+", -1)[1];
        List<String> servers = serversOf(service);
        if (servers.isEmpty()) {
            return route;
        }
        TreeMap<String, String> metadata = new TreeMap<>(route.metadata());
        if (servers.size() > 1) {
            metadata.put(LoadBalancingPolicy.SERVERS, String.join(",", servers));
        }
        return diagnostics.recordLine(
                diagnostics.line(route),
                new RouteDefinition(
                        route.id(),
                        servers.size() > 1 ? route.uri() : servers.getFirst(),
                        route.order(),
                        route.predicates(),
                        route.filters(),
                        metadata));
    }

    /// Spring's discovery locator would create routes for listed services; ours only uses the
    /// registry.
    void rejectWithLocator() {
        if (!simple.values().isEmpty()) {
            diagnostics.unsupported(
                    simple,
                    "the discovery locator only uses the registry; write a route for each service");
        }
    }
}
